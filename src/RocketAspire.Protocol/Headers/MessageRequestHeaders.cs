namespace RocketAspire.Protocol.Headers;

/// <param name="Handle">The handle from the answer to the send; see <see cref="Messages.RecallHandle"/>.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.2/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/RecallMessageRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record RecallMessageRequestHeader(
    string Topic,
    [Field("recallHandle")] string Handle,
    [Field(Order = -1)] string? ProducerGroup);

/// <param name="MsgId">The offsetMsgId of the message that was given up.</param>
[Header]
internal sealed partial record ResumeCheckHalfMessageRequestHeader(string? MsgId);

/// <summary>Header of VIEW_MESSAGE_BY_ID (33).</summary>
/// <param name="Offset">Place in the commit log, in bytes: the second half of an offsetMsgId.</param>
[Header]
internal sealed partial record ViewMessageRequestHeader(long Offset);
