using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Sending;

internal abstract class QueueChoice
{
    /// <summary>Returns the queue, or null when the topic has no writable queue.</summary>
    public abstract MessageQueue? Pick(RoutedQueues queues, IReadOnlyList<SendAttempt> tried, LatencyFaults faults);

    public virtual bool IsFree => false;

    public static QueueChoice InTurn { get; } = new TurnChoice();

    /// <summary>Selects the key's queue, even when its broker is unavailable.</summary>
    public static QueueChoice ByKey(string key) => new KeyChoice(key);

    /// <summary>Selects the queue of the message's lite topic or key, or else all queues in turn.</summary>
    public static QueueChoice For(RocketMQMessage message) =>
        message.LiteTopic is { } lite ? new LiteChoice(lite) : (message.ShardingKey ?? message.QueueKey) is { } key ? ByKey(key) : InTurn;

    /// <summary>Returns the queue that proxies select for a lite topic among these sorted queues.</summary>
    public static MessageQueue? OfLiteTopic(string liteTopic, IReadOnlyList<MessageQueue> queues) =>
        queues.Count == 0 ? null : queues[QueueHash.Pick(JavaString.HashCode(liteTopic), queues.Count)];

    /// <summary>Returns the queue that Apache's SelectMessageQueueByHash selects for a key among these sorted queues.</summary>
    public static MessageQueue? OfKey(string key, IReadOnlyList<MessageQueue> queues) =>
        queues.Count == 0 ? null : queues[(int)(Math.Abs((long)JavaString.HashCode(key)) % queues.Count)];

    public static QueueChoice Of(MessageQueue queue) => new FixedChoice(queue);

    /// <summary>Selects a queue of the given broker, or any queue when that broker has none or has failed.</summary>
    public static QueueChoice Near(string brokerName) => new NearChoice(brokerName);

    private sealed class TurnChoice : QueueChoice
    {
        /// <summary>A broker's chance to take the message, from worst to best.</summary>
        private enum Rank
        {
            HasUnacknowledgedCopy,
            FailedInThisSend,
            FailedEarlier,
            AnswersAgain,
            OnlySlow,
            Available,
        }

        public override bool IsFree => true;

        public override MessageQueue? Pick(RoutedQueues queues, IReadOnlyList<SendAttempt> tried, LatencyFaults faults)
        {
            var writable = queues.Writable;
            if (writable.Length == 0) return null;
            var next = writable[queues.NextIndex() % writable.Length];
            if (RankOf(next) == Rank.Available) return next;

            // Selects randomly among the best queues, because the next one in order would receive all messages of the avoided queues.
            var (best, count) = (Rank.HasUnacknowledgedCopy, 0);
            foreach (var queue in writable)
            {
                var rank = RankOf(queue);
                if (rank < best) continue;
                if (rank > best) (best, count) = (rank, 0);
                if (Random.Shared.Next(++count) == 0) next = queue;
            }

            return next;

            Rank RankOf(MessageQueue queue) => (HasTried(tried, queue.BrokerName), faults.IsAvailable(queue.BrokerName)) switch
            {
                (false, true) => Rank.Available,
                (false, _) when faults.IsOnlySlow(queue.BrokerName) => Rank.OnlySlow,
                (true, _) when SendAttempt.AnyUnacknowledged(tried, queue.BrokerName) => Rank.HasUnacknowledgedCopy,
                (true, true) => Rank.AnswersAgain,
                (false, _) => Rank.FailedEarlier,
                _ => Rank.FailedInThisSend,
            };
        }
    }

    private sealed class KeyChoice(string key) : QueueChoice
    {
        public override MessageQueue? Pick(RoutedQueues queues, IReadOnlyList<SendAttempt> tried, LatencyFaults faults) =>
            OfKey(key, queues.Keyed);
    }

    /// <summary>A lite topic lives in one broker group, so it stays there during a failover.</summary>
    private sealed class LiteChoice(string liteTopic) : QueueChoice
    {
        public override MessageQueue? Pick(RoutedQueues queues, IReadOnlyList<SendAttempt> tried, LatencyFaults faults) =>
            OfLiteTopic(liteTopic, queues.Keyed);
    }

    private sealed class FixedChoice(MessageQueue queue) : QueueChoice
    {
        public override MessageQueue? Pick(RoutedQueues queues, IReadOnlyList<SendAttempt> tried, LatencyFaults faults) => queue;
    }

    private sealed class NearChoice(string brokerName) : QueueChoice
    {
        public override bool IsFree => true;

        public override MessageQueue? Pick(RoutedQueues queues, IReadOnlyList<SendAttempt> tried, LatencyFaults faults) =>
            HasTried(tried, brokerName) ? InTurn.Pick(queues, tried, faults)
            : Array.Find(queues.Writable, queue => queue.BrokerName == brokerName) ?? InTurn.Pick(queues, tried, faults);
    }

    public static bool HasTried(IReadOnlyList<SendAttempt> tried, string brokerName)
    {
        // The usual send has no failed attempt, and a lambda would be allocated for it too.
        for (var i = 0; i < tried.Count; i++)
        {
            if (tried[i].BrokerName == brokerName) return true;
        }

        return false;
    }
}
