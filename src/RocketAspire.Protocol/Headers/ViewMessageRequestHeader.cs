namespace RocketAspire.Protocol.Headers;

/// <summary>Header of VIEW_MESSAGE_BY_ID (33).</summary>
/// <param name="Offset">Place in the commit log, in bytes: the second half of an offsetMsgId.</param>
[Header]
internal sealed partial record ViewMessageRequestHeader(long Offset);
