using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Messages;

/// <summary>A message or batch that is ready to send, except for its queue.</summary>
internal sealed class OutgoingMessage
{
    private int _batchBytes;

    /// <summary>The topic, including its namespace.</summary>
    public required string Topic { get; init; }

    /// <summary>The UNIQ_KEY; for a batch the ids of its messages, separated by commas.</summary>
    public required string Id { get; init; }

    /// <summary>The application's messages: one, or those of a batch.</summary>
    public IReadOnlyList<RocketMQMessage> Messages { get => field ??= Original is null ? [] : [Original]; init; }

    /// <summary>The application's message, unless this is a batch.</summary>
    public RocketMQMessage? Original { get; init; }

    public required ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>
    /// The wire properties. Observers may add properties before the first attempt. Apache's brokers append those of a batch to each of its
    /// messages, and the last value wins. So a batch has only properties that all of its messages share, and never an id.
    /// </summary>
    public required List<KeyValuePair<string, string>> Properties { get; init; }

    public SendInterception? Interception { get; init; }

    public int Flag { get; init; }

    public int SysFlag { get; set; }

    public bool IsBatch { get; init; }

    /// <summary>A message of this batch carries a trace context, which one of the batch would replace.</summary>
    public bool HasTracedMessage { get; init; }

    public bool IsReply { get; init; }

    public int ReconsumeTimes { get; init; }

    public int? MaxReconsumeTimes { get; init; }

    /// <summary>The copies that brokers have stored without an acknowledgement.</summary>
    public IReadOnlyList<SendResult> Abandoned { get; private set; } = [];

    public int Code => IsReply ? RequestCode.SendReplyMessageV2 : IsBatch ? RequestCode.SendBatchMessage : RequestCode.SendMessageV2;

    /// <summary>The message's size in a batch. Its properties don't change after the first call.</summary>
    public int BatchBytes => _batchBytes > 0 ? _batchBytes : _batchBytes = BatchMessageCodec.Measure(Body.Length, Properties);

    public void Abandon(SendResult copy) => Abandoned = [.. Abandoned, copy];

    /// <returns><see cref="BatchBytes"/>.</returns>
    public int WriteToBatch(Span<byte> destination) => BatchMessageCodec.Write(destination, Flag, Body.Span, Properties);

    public RemotingCommand ToRequest(string group, MessageQueue queue, int newTopicQueues, RocketMQClientOptions options)
    {
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = group,
            Topic = Topic,
            DefaultTopicQueueNums = newTopicQueues,
            QueueId = queue.QueueId,
            SysFlag = SysFlag,
            BornTimestamp = options.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            Flag = Flag,
            Properties = MessageRules.Text(Properties),
            ReconsumeTimes = ReconsumeTimes,
            MaxReconsumeTimes = MaxReconsumeTimes,
            Batch = IsBatch,
            BrokerName = queue.BrokerName,
        };
        // The ACL of Apache 4.9 doesn't check the topic of SEND_BATCH_MESSAGE. Brokers recognize a batch by its header, whatever the code.
        var isSigned = options.Credentials is not null || options.CredentialsProvider is not null;
        return new RemotingCommand
        {
            Code = IsBatch && isSigned ? RequestCode.SendMessageV2 : Code,
            ExtFields = header.ToExtFieldsV2(),
            Body = Body,
            SerializeType = options.SerializeType,
        };
    }
}
