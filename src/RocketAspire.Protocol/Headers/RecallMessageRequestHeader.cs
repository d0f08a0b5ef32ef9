namespace RocketAspire.Protocol.Headers;

/// <summary>Header of RECALL_MESSAGE (370) of 5.x.</summary>
/// <param name="Handle">The handle from the answer to the send; see <see cref="Messages.RecallHandle"/>.</param>
/// <param name="ProducerGroup">The group of the producer that recalls the message.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.2/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/header/RecallMessageRequestHeader.java
/// </remarks>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record RecallMessageRequestHeader(
    string Topic,
    [Field("recallHandle")] string Handle,
    [Field(Order = -1)] string? ProducerGroup);
