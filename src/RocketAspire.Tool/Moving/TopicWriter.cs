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
using RocketAspire.Remoting;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Moving;

/// <summary>Stores many messages in a topic, in batches. Messages with one sharding key, or else of one lane, share a queue.</summary>
internal sealed class TopicWriter
{
    private const int BatchBytes = 256 * 1024;

    /// <summary>Brokers add properties to each message of a batch, and Apache's don't check the sum.</summary>
    private const int MostPropertiesInBatch = 16 * 1024;

    /// <summary>Room for an id and for the names of the broker's cluster and region.</summary>
    private const int AddedPropertiesBytes = 160;

    private static readonly KeyValuePair<string, string> Wait = new(MessageProperties.Wait, "true");

    private readonly OperationContext _call;
    private readonly string _topic;
    private readonly List<MessageQueue> _queues;
    private readonly UniqueKeyGenerator _ids;
    private readonly ConcurrentDictionary<string, string> _masters = [];
    private long _mostBytes;
    private long _stored;
    private long _uncertain;
    private long _unsafe;

    private TopicWriter(OperationContext call, string topic, List<MessageQueue> queues) =>
        (_call, _topic, _queues, _ids) = (call, topic, queues, new(call.Connection.Options.Time));

    /// <summary>The number of messages that brokers have answered for, also in a round that has failed.</summary>
    public long Stored => Interlocked.Read(ref _stored);

    /// <summary>The number of messages whose answer was lost, and which therefore may be stored twice.</summary>
    public long Uncertain => Interlocked.Read(ref _uncertain);

    /// <summary>The number of messages that a master has stored without the confirmation of its disk or slave.</summary>
    public long Unsafe => Interlocked.Read(ref _unsafe);

    /// <summary>The number of queues decides which one a key gets.</summary>
    public int QueueCount => _queues.Count;

    /// <param name="queues">The number of queues that an interrupted command has used; null: any.</param>
    public static async Task<TopicWriter> OpenAsync(OperationContext call, string topic, long? queues)
    {
        // Brokers treat a message for these topics as a retry or as their own.
        if (TopicNames.IsSendForbidden(topic) || PopTopics.IsRetry(topic))
            throw new OperationException(Refusals.InvalidName, topic, "it belongs to RocketMQ itself");
        var route = await Lookup.TopicAsync(call, topic).ConfigureAwait(false);
        var writer = new TopicWriter(call, topic, MessageOps.WritableQueues(topic, route));
        foreach (var queue in writer._queues) writer._masters[queue.BrokerName] = Lookup.MasterOf(route, queue.BrokerName);
        if (writer.QueueCount == 0) throw new OperationException(Refusals.NotWritable, topic);
        if (queues is not null && queues != writer.QueueCount)
        {
            throw new ToolException(ToolExit.Unreachable, $"topic {topic} now has {writer.QueueCount} writable queues instead of {queues}; "
                + "wait for its broker, or leave --target-queues out and lose the order");
        }

        writer._mostBytes = await MostBytesAsync(call, writer._masters.Values.First()).ConfigureAwait(false);
        return writer;
    }

    /// <summary>Returns why brokers would refuse the message; null when they take it.</summary>
    public string? WhyNot(MovedMessage message) => message.Problem
        ?? (message.Body.Length > _mostBytes ? $"its body has {message.Body.Length} bytes, and the target takes {_mostBytes}"
        : message.Properties.Sum(static one => Encoding.UTF8.GetByteCount(one.Key) + Encoding.UTF8.GetByteCount(one.Value) + 2)
            > MessageRecordCodec.MaxPropertiesBytes - AddedPropertiesBytes ? "its properties are too large"
        : null);

    private static async Task<long> MostBytesAsync(OperationContext call, string master)
    {
        try
        {
            var settings = await call.Admin.Brokers.GetConfigAsync(master, call.Token).ConfigureAwait(false);
            if (long.TryParse(settings.GetValueOrDefault("maxMessageSize"), CultureInfo.InvariantCulture, out var bytes)) return bytes;
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e) && !FailureText.IsUnsigned(e.Message))
        {
            // An account that may only send can't read settings.
        }

        return call.Connection.Options.MaxMessageBytes;
    }

    /// <summary>Returns when brokers have stored all these messages.</summary>
    /// <param name="stop">Ends only the wait for an absent broker, so that each request on its way gets its answer.</param>
    public Task WriteAsync(IReadOnlyList<MovedMessage> messages, CancellationToken stop) => Task.WhenAll(messages
        .GroupBy(one => MessageOps.QueueOf(_queues, one.Property(MessageProperties.ShardingKey)) ?? _queues[one.Lane % _queues.Count])
        .Select(async same =>
        {
            foreach (var (request, count) in Pack(same)) await SendAsync(same.Key, request, count, stop).ConfigureAwait(false);
        }));

    private IEnumerable<(OutgoingMessage Request, int Count)> Pack(IEnumerable<MovedMessage> messages)
    {
        var (batch, bytes) = (new List<BatchMessage>(), 0);
        foreach (var message in messages)
        {
            if (message.Property(MessageProperties.UniqKey) is null) message.Properties.Add(new(MessageProperties.UniqKey, _ids.Next()));
            var properties = Encoding.UTF8.GetBytes(MessageRules.Text(message.Properties));
            var size = properties.Length + message.Body.Length;
            // Brokers act on a priority and a lite topic only for a message that travels alone.
            var isAlone = size > BatchBytes || properties.Length > MostPropertiesInBatch
                || message.Properties.Exists(static one => one.Key is MessageProperties.Priority or MessageProperties.LiteTopic);
            if (batch.Count > 0 && (isAlone || bytes + size > BatchBytes))
            {
                yield return Of(batch);
                (batch, bytes) = ([], 0);
            }

            if (isAlone)
            {
                yield return (new()
                {
                    Topic = _topic,
                    Id = "",
                    Body = message.Body,
                    Flag = message.Flag,
                    Properties = [.. message.Properties, Wait]
                }, 1);
                continue;
            }

            batch.Add(new(message.Flag, message.Body, properties));
            bytes += size;
        }

        if (batch.Count > 0) yield return Of(batch);

        (OutgoingMessage, int) Of(List<BatchMessage> all) =>
            (new() { Topic = _topic, Id = "", Body = BatchMessageCodec.Encode(all), Properties = [Wait], IsBatch = true }, all.Count);
    }

    private async Task SendAsync(MessageQueue queue, OutgoingMessage message, int count, CancellationToken stop)
    {
        var sent = await Outages.OutlastAsync(_call.Connection, async failure =>
        {
            if (failure is not null)
            {
                var route = await _call.Admin.GetRouteAsync(_topic, stop).ConfigureAwait(false);
                _masters[queue.BrokerName] = route?.BrokerDatas.FirstOrDefault(one => one.BrokerName == queue.BrokerName)?.MasterAddress
                    ?? throw new RocketMQBrokerNotFoundException(queue.BrokerName);
            }

            var master = _masters[queue.BrokerName];
            var request = message.ToRequest(_call.ProducerGroup, queue, _queues.Count, _call.Connection.Options);
            var answer = await AskAsync(master, request, count).ConfigureAwait(false);
            return SendAnswer.Of(answer, queue).ToResult(master, request.Code, message.Id)
                ?? throw new RocketMQResponseException(master, request.Code, answer.Code, answer.Remark);
        }, stop).ConfigureAwait(false);
        Interlocked.Add(ref _stored, count);
        if (!sent.IsAcknowledged) Interlocked.Add(ref _unsafe, count);
    }

    private async Task<RemotingCommand> AskAsync(string master, RemotingCommand request, int count)
    {
        try
        {
            return await _call.Connection.AskAsync(master, request, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
        {
            Interlocked.Add(ref _uncertain, count);
            throw;
        }
    }
}
