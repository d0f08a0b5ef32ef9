using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Sending;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Tool.Moving;

/// <summary>Stores many messages in a topic. Batches, compression and the queue of a key follow the rules of the client.</summary>
internal sealed class TopicWriter(OperationContext call, string topic, List<MessageQueue> queues)
{
    /// <summary>What a broker adds to each message of a batch, and counts against the size of the batch.</summary>
    private const int RecordBytes = 256;

    /// <summary>Room for an id and for the names of the broker's cluster and region.</summary>
    private const int AddedPropertiesBytes = 160;

    /// <summary>Brokers store these also for a message in a batch.</summary>
    private static readonly string[] Plain =
        [MessageProperties.Tags, MessageProperties.Keys, MessageProperties.UniqKey, MessageProperties.ShardingKey];

    private static readonly KeyValuePair<string, string> Wait = new(MessageProperties.Wait, "true");

    private readonly List<MessageQueue[]> _brokers = [.. queues.GroupBy(static one => one.BrokerName).Select(Enumerable.ToArray)];
    private readonly UniqueKeyGenerator _ids = new(call.Connection.Options.Time);
    private readonly ConcurrentDictionary<string, string> _masters = [];
    private long _mostBytes;
    private long _stored;
    private long _uncertain;

    /// <summary>The number of messages that brokers have acknowledged, also in a round that has failed.</summary>
    public long Stored => Interlocked.Read(ref _stored);

    /// <summary>The number of messages whose answer was lost or was no acknowledgement, and which therefore may be stored twice.</summary>
    public long Uncertain => Interlocked.Read(ref _uncertain);

    /// <summary>The number of queues decides which one a key gets.</summary>
    public int QueueCount => queues.Count;

    /// <param name="queues">The number of queues that an interrupted command has used; null: any.</param>
    public static async Task<TopicWriter> OpenAsync(OperationContext call, string topic, long? queues)
    {
        // Brokers treat a message for these topics as a retry or as their own.
        if (TopicNames.IsSendForbidden(topic) || PopTopics.IsRetry(topic))
            throw new OperationException(Refusals.InvalidName, topic, "it belongs to RocketMQ itself");
        var route = await Lookup.TopicAsync(call, topic);
        Lookup.OneCluster(route.BrokerDatas.Select(static one => one.Cluster));
        var writable = MessageOps.WritableQueues(topic, route);
        var writer = new TopicWriter(call, topic, writable);
        foreach (var queue in writable) writer._masters[queue.BrokerName] = Lookup.MasterOf(route, queue.BrokerName);
        if (writer.QueueCount == 0) throw new OperationException(Refusals.NotWritable, topic);
        if (queues is not null && queues != writer.QueueCount)
        {
            throw new ToolException(ToolExit.Unreachable, $"topic {topic} now has {writer.QueueCount} writable queues instead of {queues}; "
                + "wait for its broker, or leave --target-queues out and lose the order");
        }

        var limits = await Task.WhenAll(writer._masters.Values.Select(master => MostBytesAsync(call, master)));
        writer._mostBytes = limits.Min();
        return writer;
    }

    /// <summary>Returns why brokers would refuse the message; null when they take it.</summary>
    public string? WhyNot(MovedMessage message) => message.Problem
        ?? (message.Body.Length > _mostBytes && MessageCompression.Shrink(message.Body).Body.Length > _mostBytes
            ? $"its body has {message.Body.Length} bytes, and the target takes {_mostBytes}"
        : message.Properties.Sum(static one => Encoding.UTF8.GetByteCount(one.Key) + Encoding.UTF8.GetByteCount(one.Value) + 2)
            > MessageRecordCodec.MaxPropertiesBytes - AddedPropertiesBytes ? "its properties are too large"
        : null);

    private static async Task<long> MostBytesAsync(OperationContext call, string master)
    {
        try
        {
            var settings = await call.Admin.Brokers.GetConfigAsync(master, call.Token);
            if (long.TryParse(settings.GetValueOrDefault("maxMessageSize"), CultureInfo.InvariantCulture, out var bytes)) return bytes;
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e) && !FailureText.IsUnsigned(e.Message))
        {
            // An account that may only send can't read settings.
        }

        return call.Connection.Options.MaxMessageBytes;
    }

    /// <summary>Returns when brokers have acknowledged or refused all these messages.</summary>
    /// <param name="refused">Receives each message that a broker refuses, with the reason, on any thread.</param>
    /// <param name="stop">Ends only the wait for an absent broker, so that each request on its way gets its answer.</param>
    public Task WriteAsync(IReadOnlyList<MovedMessage> messages, Action<MovedMessage, string> refused, CancellationToken stop) =>
        Task.WhenAll(messages.GroupBy(QueueOf).Select(async same =>
        {
            foreach (var batch in Batches(same)) await SendAsync(same.Key, batch, refused, stop);
        }));

    /// <summary>A message without a key keeps its queue where the target has it. The choice is the same in each run.</summary>
    private MessageQueue QueueOf(MovedMessage message)
    {
        if (MessageOps.QueueOf(queues, message.Property(MessageProperties.ShardingKey), message.Property(MessageProperties.LiteTopic))
            is { } bound)
        {
            return bound;
        }

        if (message.Broker is not { } broker) return queues[message.QueueId % queues.Count];
        var ofBroker = _brokers.Find(one => one[0].BrokerName == broker)
            ?? _brokers[(JavaString.HashCode(broker) & int.MaxValue) % _brokers.Count];
        return ofBroker[message.QueueId % ofBroker.Length];
    }

    private IEnumerable<Parcel[]> Batches(IEnumerable<MovedMessage> messages)
    {
        var (batch, bytes, most) = (new List<Parcel>(), 0, Math.Min(SendCombiner.LargestRequestBytes, _mostBytes));
        foreach (var message in messages)
        {
            var (body, sysFlag) = message.IsCompressed || message.Body.Length > _mostBytes
                ? MessageCompression.Shrink(message.Body)
                : (message.Body, 0);
            List<KeyValuePair<string, string>> properties = [.. message.Properties, Wait];
            if (message.Property(MessageProperties.UniqKey) is null) properties.Add(new(MessageProperties.UniqKey, _ids.Next()));
            var alone = new OutgoingMessage
            {
                Topic = topic,
                Id = "",
                Body = body,
                Flag = message.Flag,
                SysFlag = sysFlag,
                Properties = properties
            };
            var mayJoin = !body.IsEmpty && SendCombiner.FitsBatch(alone)
                && !message.Properties.Exists(static one => !Plain.Contains(one.Key) && SystemProperties.MayInstructBroker(one.Key));
            var size = mayJoin ? alone.BatchBytes + RecordBytes : int.MaxValue / 2;
            if (batch.Count > 0 && bytes + size > most)
            {
                yield return [.. batch];
                (batch, bytes) = ([], 0);
            }

            batch.Add(new(message, alone));
            bytes += size;
        }

        if (batch.Count > 0) yield return [.. batch];
    }

    /// <summary>A broker refuses a whole batch for one of its messages, so each of them then travels alone.</summary>
    private async Task SendAsync(MessageQueue queue, Parcel[] batch, Action<MovedMessage, string> refused, CancellationToken stop)
    {
        try
        {
            await SendAsync(queue, batch is [var only] ? only.Alone : Join(batch), batch.Length, stop);
        }
        catch (Exception e) when (e is ArgumentException or RocketMQResponseException { Code: ResponseCode.MessageIllegal })
        {
            if (batch is [var only])
                refused(only.Message, e.Message);
            else
                foreach (var one in batch) await SendAsync(queue, [one], refused, stop);
        }
    }

    private OutgoingMessage Join(Parcel[] batch)
    {
        var (body, at) = (new byte[batch.Sum(static one => one.Alone.BatchBytes)], 0);
        foreach (var one in batch) at += one.Alone.WriteToBatch(body.AsSpan(at));
        return new() { Topic = topic, Id = "", Body = body, Properties = [Wait], IsBatch = true };
    }

    private async Task SendAsync(MessageQueue queue, OutgoingMessage message, int count, CancellationToken stop)
    {
        var sent = await Outages.OutlastAsync(call.Connection, async failure =>
        {
            if (failure is not null)
            {
                var route = await call.Admin.GetRouteAsync(topic, stop);
                _masters[queue.BrokerName] = route?.BrokerDatas.FirstOrDefault(one => one.BrokerName == queue.BrokerName)?.MasterAddress
                    ?? throw new RocketMQBrokerNotFoundException(queue.BrokerName);
            }

            var master = _masters[queue.BrokerName];
            var request = message.ToRequest(call.ProducerGroup, queue, queues.Count, call.Connection.Options);
            var answer = await AskAsync(master, request, count);
            // Apache 5 fails with an internal error on an empty body, which 4.9 stores.
            if (message.Body.IsEmpty && answer.Code == ResponseCode.SystemError)
                throw new ArgumentException("the broker takes no empty body");
            return SendAnswer.Of(answer, queue).ToResult(master, request.Code, message.Id)
                ?? throw new RocketMQResponseException(master, request.Code, answer.Code, answer.Remark);
        }, stop);
        // No repetition, because the master would store one more copy each time.
        if (!sent.IsAcknowledged) Interlocked.Add(ref _uncertain, count);
        MessageOps.Acknowledged(sent);
        Interlocked.Add(ref _stored, count);
    }

    private async Task<RemotingCommand> AskAsync(string master, RemotingCommand request, int count)
    {
        try
        {
            return await call.Connection.AskAsync(master, request, CancellationToken.None);
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
        {
            Interlocked.Add(ref _uncertain, count);
            throw;
        }
    }

    private sealed record Parcel(MovedMessage Message, OutgoingMessage Alone);
}
