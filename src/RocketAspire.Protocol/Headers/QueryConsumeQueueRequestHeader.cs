namespace RocketAspire.Protocol.Headers;

/// <summary>Header of QUERY_CONSUME_QUEUE (321).</summary>
/// <param name="Index">First entry wanted.</param>
/// <param name="Count">How many.</param>
/// <param name="ConsumerGroup">A group whose subscription is to be told too.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record QueryConsumeQueueRequestHeader(string Topic, int QueueId, long Index, int Count, string? ConsumerGroup);
