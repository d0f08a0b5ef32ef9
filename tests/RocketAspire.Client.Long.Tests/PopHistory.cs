using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Long.Tests;

/// <summary>
/// What the members of a popping group did with each message. It checks the order when a handler begins, and each acknowledgement when it
/// reaches a broker.
/// </summary>
/// <param name="retries">The group's limit.</param>
internal sealed class PopHistory(IReadOnlyList<ScriptedBroker> brokers, bool inOrder, int retries)
{
    private static readonly string RetryTopic = TopicNames.Retry("consumers");
    private static readonly string DeadTopic = TopicNames.Dlq("consumers");

    private readonly ConcurrentDictionary<Place, int> _succeeded = new();
    private readonly ConcurrentDictionary<Place, bool> _begun = new();
    private readonly ConcurrentDictionary<string, bool> _handled = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _failed = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _problems = [];
    private int _calls;

    public int Calls => Volatile.Read(ref _calls);

    public int DeadLetters => Stored(DeadTopic).Count();

    /// <summary>The contradictions that were found while the members ran.</summary>
    public IEnumerable<string> Problems => _problems;

    public void Begin(IReadOnlyList<RocketMQReceivedMessage> messages)
    {
        Interlocked.Increment(ref _calls);
        var places = messages.Select(static message => Place.Of(message)).ToList();
        places.ForEach(one => _begun[one] = true);
        if (!inOrder) return;
        var place = places[0];
        if (!places.SequenceEqual(places.Select((_, index) => place with { Offset = place.Offset + index })))
            _problems.Enqueue($"a batch has {string.Join(' ', places)}");
        foreach (var earlier in QueueOf(place).Take((int)place.Offset))
        {
            if (!_succeeded.ContainsKey(place with { Offset = earlier.QueueOffset }) && !HasCopy(earlier))
                _problems.Enqueue($"{place} began before offset {earlier.QueueOffset} was finished");
        }
    }

    public void End(RocketMQReceivedMessage message, bool succeeded)
    {
        (succeeded ? _handled : _failed)[Encoding.UTF8.GetString(message.Body.Span)] = true;
        if (succeeded) _succeeded.AddOrUpdate(Place.Of(message), 1, static (_, times) => times + 1);
    }

    public void Arrives(ScriptedBroker broker, RemotingCommand request)
    {
        if (request is not { Code: RequestCode.AckMessage, ExtFields: var fields }) return;
        var place = new Place(broker.Name, fields["topic"]!, fields.GetInt32("queueId", -1), fields.GetInt64("offset", -1));
        if (QueueOf(place).ElementAtOrDefault((int)place.Offset) is not { } record)
            _problems.Enqueue($"{place} was acknowledged and is not stored");
        else if (!_succeeded.ContainsKey(place) && !HasCopy(record))
            _problems.Enqueue($"{Text(record)} at {place} was acknowledged without a success, a retry or a dead letter");
    }

    public IEnumerable<string> Unfinished()
    {
        var acknowledged = Popped().Where(static one => one.Message.IsAcknowledged).Select(static one => one.Place).ToHashSet();
        var dead = Stored(DeadTopic).Select(static one => Text(one.Record)).ToHashSet(StringComparer.Ordinal);
        foreach (var (place, record) in Stored(ScriptedCluster.Topic).Concat(Stored(RetryTopic)))
        {
            if (!_handled.ContainsKey(Text(record)) && !dead.Contains(Text(record)))
                yield return $"{Text(record)} at {place} was neither handled nor dead-lettered";
            else if (!acknowledged.Contains(place))
                yield return $"{Text(record)} at {place} was never acknowledged";
        }
    }

    /// <summary>Successes and dead letters that the deliveries of the brokers don't explain.</summary>
    public IEnumerable<string> WithoutCause()
    {
        var popped = Popped().ToList();
        foreach (var (place, message) in popped.Where(one => _succeeded.GetValueOrDefault(one.Place) > one.Message.Times))
            yield return $"{place} succeeded {_succeeded[place]} times after {message.Times} deliveries";
        var deliveries = popped.ToLookup(static one => Text(one.Message.Record), static one => one.Message.Times);
        foreach (var body in Stored(DeadTopic).Select(static one => Text(one.Record)))
            if (!_failed.ContainsKey(body) && deliveries[body].Sum() <= retries) yield return $"{body} is a dead letter without a failure";
    }

    /// <summary>
    /// The messages that stay hidden beyond this time. It leaves out those that a waiting pop took and no handler got, because the answer
    /// may have crossed the member's stop.
    /// </summary>
    public IEnumerable<string> HeldFor(TimeSpan time) =>
        from one in Popped()
        where one.Message.IsHiddenAt(ScriptedPops.Now + (long)time.TotalMilliseconds)
        where !one.Message.HasWaited || (one.Message.Times == 1 && _begun.ContainsKey(one.Place))
        select $"{one.Place} is still hidden";

    private static string Text(MessageRecord record) => Encoding.UTF8.GetString(record.Body.Span);

    /// <summary>A broker has the message as a dead letter, or as a later retry.</summary>
    private bool HasCopy(MessageRecord record)
    {
        return Stored(DeadTopic).Concat(Stored(RetryTopic).Where(one => IsLater(one.Record)))
            .Any(one => one.Record.Body.Span.SequenceEqual(record.Body.Span));

        // A receiver returns an unseen message at its last attempt as a copy with the same count.
        bool IsLater(MessageRecord copy) => copy.ReconsumeTimes > record.ReconsumeTimes
            || (copy.ReconsumeTimes == record.ReconsumeTimes && copy.PhysicalOffset > record.PhysicalOffset);
    }

    private List<MessageRecord> QueueOf(Place place) =>
        brokers.Single(broker => broker.Name == place.Broker).Content.All(place.Topic).ElementAtOrDefault(place.Queue) ?? [];

    private IEnumerable<(Place Place, MessageRecord Record)> Stored(string topic) =>
        from broker in brokers
        from record in broker.Content.All(topic).SelectMany(static queue => queue)
        select (Place.Of(broker, record), record);

    private IEnumerable<(Place Place, HandedOut Message)> Popped() =>
        from broker in brokers
        from message in broker.Content.Popped()
        select (Place.Of(broker, message.Record), message);

    private sealed record Place(string Broker, string Topic, int Queue, long Offset)
    {
        public static Place Of(RocketMQReceivedMessage message) =>
            new(message.Queue.BrokerName, message.Queue.Topic, message.Queue.QueueId, message.QueueOffset);

        public static Place Of(ScriptedBroker broker, MessageRecord record) =>
            new(broker.Name, record.Topic, record.QueueId, record.QueueOffset);

        public override string ToString() => $"{Broker}/{Topic}/{Queue}:{Offset}";
    }
}
