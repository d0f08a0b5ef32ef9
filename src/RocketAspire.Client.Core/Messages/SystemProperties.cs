using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Messages;

/// <summary>
/// Properties that clients and brokers add to a message. They describe one journey of it, so a forwarded message has none.
/// </summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/common/src/main/java/org/apache/rocketmq/common/message/MessageConst.java
/// </remarks>
internal static class SystemProperties
{
    /// <summary>This client's own property: how often receivers that don't subscribe to a retry have passed it on in a row.</summary>
    public const string Passes = "__PASSES";

    /// <summary>The property with which the tools mark the first copy of a dead letter.</summary>
    public const string ResentLetter = "__RESENT_LETTER";

    private static readonly HashSet<string> Others = new(StringComparer.Ordinal)
    {
        MessageProperties.MinOffset,
        MessageProperties.MaxOffset,
        MessageProperties.TransferFlag,
        MessageProperties.CorrectionFlag,
        MessageProperties.MsgRegion,
        MessageProperties.TraceSwitch,
        MessageProperties.ConsumeStartTime,
        MessageProperties.TransactionPreparedQueueOffset,
        MessageProperties.TransactionCheckTimes,
        MessageProperties.CheckImmunityTimeInSeconds,
        MessageProperties.InstanceId,
        MessageProperties.ArriveTime,
        MessageProperties.PushReplyTime,
        MessageProperties.PopCheckPoint,
        MessageProperties.FirstPopTime,
        MessageProperties.TimerEnqueueMs,
        MessageProperties.TimerDequeueMs,
        MessageProperties.TimerDeleteUniqKey,
        MessageProperties.LiteTopic,
        ClientTelemetry.TraceParent,
        DeadLetters.ReasonProperty,
        DeadLetters.RetriedOriginProperty,
        Passes,
        ResentLetter,
        "BORN_HOST", "BORN_TIMESTAMP", "DLQ_ORIGIN_TOPIC", "DLQ_ORIGIN_MESSAGE_ID", "EXTEND_UNIQ_INFO", "INNER_MULTI_DISPATCH",
        "INNER_MULTI_QUEUE_OFFSET", "INNER_NUM", "MQ2_FLAG", "POP_CK_OFFSET", "PROPERTY_FORWARD_QUEUE_ID", "REDIRECT",
        "TIMER_ROLL_TIMES", "__CRC32#", "__transactionId__", "__BORNHOST", "INNER_BASE", "TIMER_DELAY_LEVEL", "TRACE_CONTEXT",
    };

    public static bool Contains(string name) => MessageRules.IsReserved(name) || Others.Contains(name);

    /// <summary>A broker may act on the property. It does so only for a message that travels alone.</summary>
    public static bool MayInstructBroker(string name) => name.StartsWith('_') || (name != ClientTelemetry.TraceParent && Contains(name));
}
