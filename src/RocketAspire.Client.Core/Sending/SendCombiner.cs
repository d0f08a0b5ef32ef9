using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Sends the messages that concurrent callers have for the same queue in one request. Each message keeps the queue, id, timeout and answer
/// that it would have alone.
/// </summary>
/// <remarks>
/// <para>
/// It combines only what a broker checks in the same way in a batch: first attempts of small messages without properties that instruct a
/// broker, after that broker has stored a similar one alone. The more queues a topic has, the smaller the requests are.
/// </para>
/// <para>
/// When the answer is lost, each message is retried, and can arrive twice with the same id. Apache 4.9 keeps the property WAIT only in
/// combined messages.
/// </para>
/// </remarks>
internal sealed class SendCombiner(RocketMQClient client, RocketMQProducerOptions options, string group)
{
    /// <summary>
    /// Larger messages gain little. The limit also keeps properties far from 32 KiB, which Apache's brokers don't check in a batch.
    /// </summary>
    private const int LargestMessageBytes = 17 * 1024;

    /// <summary>Brokers apply maxMessageSize to a whole batch, and many deployments set it to 64 KiB.</summary>
    public const int LargestRequestBytes = 48 * 1024;

    /// <summary>Brokers refuse batches of topics with longer names.</summary>
    private const int LongestTopic = 127;

    private readonly ConcurrentDictionary<(string Address, string Broker, string Topic), SendLane> _lanes = new();

    // The messages of a request share its timeout, so a message that has used up a part of its own travels alone.
    private readonly TimeSpan _shortestLimit = TimeSpan.FromTicks(
        Math.Min(options.SendTimeout.Ticks, client.Connection.Options.RequestTimeout.Ticks)) * 0.97;

    // How the brokers of managed services check, count and bill batches is not public.
    private readonly bool _isOn = options.CombineSends
        && client.NamespaceOfAddress is null
        && options.Namespace?.StartsWith(Namespaces.InstancePrefix, StringComparison.Ordinal) != true
        && string.IsNullOrEmpty(client.Connection.Options.NamespaceV2)
        && options.AccessChannel == AccessChannel.Local;

    /// <summary>Whether this attempt may travel with others. A message is retried alone, so that it gets an answer of its own.</summary>
    public bool Takes(OutgoingMessage message, QueueChoice choice, SendState state, TimeSpan limit) =>
        _isOn
        && state is { Kind: SendKind.Normal, Tried.Count: 0 }
        && limit >= _shortestLimit
        && choice.IsFree
        && message.Original is { WaitUntilStored: true, DelayLevel: null, DeliverAt: null, DeliverAfter: null, Priority: null } original
        && FitsBatch(message)
        && (original.Properties.Count == 0 || !original.Properties.Keys.Any(SystemProperties.MayInstructBroker));

    /// <summary>Whether brokers take the message in a batch, as far as its topic, size and compression tell.</summary>
    public static bool FitsBatch(OutgoingMessage message) =>
        message.SysFlag == 0
        && message.BatchBytes <= LargestMessageBytes
        && message.Topic.Length <= LongestTopic
        && !message.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal);

    /// <summary>Sends the message, with others if it may, and returns the answer as if it had travelled alone.</summary>
    /// <inheritdoc cref="RocketMQConnection.AskAsync(string, RemotingCommand, CancellationToken, TimeSpan?)"/>
    public ValueTask<SendAnswer> AskAsync(
        string address, OutgoingMessage message, MessageQueue queue, bool isCombined, TimeSpan limit, CallPatience silenceLimit,
        CancellationToken cancellationToken) =>
        isCombined
            ? EnterAsync(address, message, queue, limit, silenceLimit, cancellationToken)
            : SendAsync(address, message, queue, limit, silenceLimit, cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendAnswer> EnterAsync(
        string address, OutgoingMessage message, MessageQueue queue, TimeSpan limit, CallPatience silenceLimit,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var lane = _lanes.GetOrAdd(
            (address, queue.BrokerName, message.Topic), static (key, self) => new SendLane(key.Address, self.SendByQueue), this);
        try
        {
            if (lane.Enter(message, queue, silenceLimit, limit) is { } waiting)
            {
                using var registration = waiting.CancelBy(cancellationToken);
                return await waiting.Outcome.ConfigureAwait(false);
            }

            var answer = await SendAsync(address, message, queue, limit, silenceLimit, cancellationToken).ConfigureAwait(false);
            if (answer.IsStored) lane.Stored(message);
            return answer;
        }
        finally
        {
            lane.Leave();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendAnswer> SendAsync(
        string address, OutgoingMessage message, MessageQueue queue, TimeSpan limit, CallPatience silenceLimit,
        CancellationToken cancellationToken)
    {
        var request = message.ToRequest(group, queue, options.NewTopicQueues, client.Connection.Options);
        var answer = await client.Connection.AskAsync(address, request, limit, silenceLimit, cancellationToken).ConfigureAwait(false);
        return SendAnswer.Of(answer, queue);
    }

    /// <summary>A request goes to one queue, so each queue gets its own.</summary>
    private void SendByQueue(SendLane lane, List<SendLane.Waiting> leaving)
    {
        // Their callers don't wait any more.
        leaving.RemoveAll(static waiting => waiting.IsDecided);
        // Sorting is stable, so the messages of a queue keep the order of their calls.
        var sorted = leaving.OrderBy(static waiting => waiting.Queue.QueueId).ToArray();
        for (var (first, end) = (0, 0); first < sorted.Length; first = end)
        {
            var bytes = 0;
            while (end < sorted.Length
                && sorted[end].Queue.QueueId == sorted[first].Queue.QueueId
                && bytes + sorted[end].Message.BatchBytes <= LargestRequestBytes)
            {
                bytes += sorted[end++].Message.BatchBytes;
            }
            _ = end - first == 1 ? SendOneAsync(lane, sorted[first]) : SendManyAsync(lane, new(sorted, first, end - first), bytes);
        }
    }

    /// <returns>Whether the broker has stored the message.</returns>
    private async Task<bool> SendOneAsync(SendLane lane, SendLane.Waiting one)
    {
        try
        {
            var answer = await SendAsync(lane.Address, one.Message, one.Queue, one.Limit, one.SilenceLimit, CancellationToken.None)
                .ConfigureAwait(false);
            one.TrySetResult(answer);
            return answer.IsStored;
        }
        catch (Exception e)
        {
            one.TrySetException(e);
            return false;
        }
    }

    private async Task SendManyAsync(SendLane lane, ArraySegment<SendLane.Waiting> members, int bytes)
    {
        var body = ArrayPool<byte>.Shared.Rent(bytes);
        var first = members[0];
        SendAnswer answer;
        try
        {
            var joined = Join(members, body);
            answer = await SendAsync(lane.Address, joined, first.Queue, first.Limit, first.SilenceLimit, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            var failure = e is RemotingTimeoutException ? new RemotingTimeoutException(lane.Address, first.Message.Code, first.Limit) : e;
            foreach (var member in members) member.TrySetException(failure);
            return;
        }
        finally
        {
            // The connection has copied what it sent.
            ArrayPool<byte>.Shared.Return(body);
        }

        if (HoldsForEach(answer))
        {
            for (var i = 0; i < members.Count; i++) members[i].TrySetResult(answer.For(i, members.Count));
            return;
        }

        // One message may be the reason, or the broker takes no such batches: each message gets an answer of its own.
        var stored = await Task.WhenAll(members.Where(static member => !member.IsDecided).Select(member => SendOneAsync(lane, member)))
            .ConfigureAwait(false);
        if (stored.All(static isStored => isStored)) lane.Refused();
    }

    /// <summary>Apache's brokers refuse a batch above maxMessageSize as a system error, before they store anything.</summary>
    private static bool HoldsForEach(SendAnswer answer) =>
        answer.IsStored
        || (SendCodes.Retried.Contains(answer.Code) && answer.Remark?.Contains("size exceeded", StringComparison.Ordinal) != true);

    private static OutgoingMessage Join(ArraySegment<SendLane.Waiting> members, byte[] body)
    {
        var size = 0;
        foreach (var member in members) size += member.Message.WriteToBatch(body.AsSpan(size));
        return new OutgoingMessage
        {
            Topic = members[0].Message.Topic,
            Id = members[0].Message.Id,
            Body = body.AsMemory(0, size),
            Properties = [new(MessageProperties.Wait, "true")],
            IsBatch = true,
        };
    }
}
