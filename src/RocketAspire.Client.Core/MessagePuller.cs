using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Sends single pull requests to one queue of one broker, and stores no progress.</summary>
internal sealed class MessagePuller(RocketMQConnection connection, string consumerGroup = MessagePuller.DefaultGroup)
{
    public const string DefaultGroup = "ROCKETASPIRE_CONSUMER";

    public ValueTask<PullResult> PullAsync(
        string brokerAddress,
        string topic,
        int queueId,
        long offset,
        int maxMessages = 32,
        TimeSpan suspend = default,
        string tags = "*",
        CancellationToken cancellationToken = default
    ) => PullAsync(brokerAddress, new MessageQueue(topic, "", queueId), offset, maxMessages, suspend, tags, cancellationToken);

    /// <param name="brokerAddress">The address of a master, a slave or a proxy as <c>ip:port</c>.</param>
    /// <param name="queue">The queue. A proxy forwards the request to the broker that it names.</param>
    /// <param name="offset">The position in the queue, in messages.</param>
    /// <param name="suspend">
    /// How long the broker may hold the request while the queue has no messages. By default, it answers at once.
    /// </param>
    /// <param name="tags">The tags to receive, joined by <c>||</c>. The default, <c>*</c>, selects all messages.</param>
    public async ValueTask<PullResult> PullAsync(
        string brokerAddress,
        MessageQueue queue,
        long offset,
        int maxMessages = 32,
        TimeSpan suspend = default,
        string tags = "*",
        CancellationToken cancellationToken = default
    )
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxMessages, 1);
        var header = new PullMessageRequestHeader
        {
            ConsumerGroup = consumerGroup,
            Topic = queue.Topic,
            QueueId = queue.QueueId,
            QueueOffset = offset,
            MaxMsgNums = maxMessages,
            SysFlag = PullSysFlag.Subscription | (suspend > TimeSpan.Zero ? PullSysFlag.Suspend : 0),
            SuspendTimeoutMillis = (long)suspend.TotalMilliseconds,
            Subscription = tags,
            ExpressionType = "TAG",
        };
        var request = connection.Request(
            RequestCode.PullMessage, header.ToExtFields().For(queue.BrokerName.Length > 0 ? queue.BrokerName : null));
        var answer = await connection
            .AskAsync(brokerAddress, request, cancellationToken, connection.Options.RequestTimeout + suspend)
            .ConfigureAwait(false);
        return Read(brokerAddress, answer);
    }

    internal static PullResult Read(string brokerAddress, RemotingCommand answer)
    {
        var status = answer.Code switch
        {
            ResponseCode.Success => PullStatus.Found,
            ResponseCode.PullNotFound => PullStatus.NoNewMessage,
            ResponseCode.PullRetryImmediately => PullStatus.NoMatchedMessage,
            ResponseCode.PullOffsetMoved => PullStatus.OffsetIllegal,
            _ => throw new RocketMQResponseException(brokerAddress, RequestCode.PullMessage, answer.Code, answer.Remark),
        };
        if (!RequestHeader.TryRead<PullMessageResponseHeader>(answer.ExtFields, out var bounds, out var problem))
            throw new RocketMQResponseException(brokerAddress, RequestCode.PullMessage, answer.Code, problem);
        return new PullResult(
            status,
            bounds.NextBeginOffset,
            bounds.MinOffset,
            bounds.MaxOffset,
            status == PullStatus.Found ? Decode(brokerAddress, answer) : []
        )
        {
            SuggestedBrokerId = bounds.SuggestWhichBrokerId,
            IsReset = status == PullStatus.OffsetIllegal && answer.Remark == OffsetRemarks.Reset,
        };
    }

    private static List<MessageRecord> Decode(string brokerAddress, RemotingCommand answer)
    {
        var records = MessageRecordCodec.DecodeInPlace(answer.Body);
        var read = 0L;
        foreach (var record in records) read += record.TotalSize;
        // The codec stops at a damaged record. An error prevents that the following messages are skipped unnoticed.
        return read == answer.Body.Length
            ? records
            : throw new RocketMQResponseException(
                brokerAddress,
                RequestCode.PullMessage,
                answer.Code,
                $"the response's messages can't be read from byte {read} on"
            );
    }
}
