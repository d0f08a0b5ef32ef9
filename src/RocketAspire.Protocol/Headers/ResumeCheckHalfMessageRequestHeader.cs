namespace RocketAspire.Protocol.Headers;

/// <param name="MsgId">The offsetMsgId of the message that was given up.</param>
[Header]
internal sealed partial record ResumeCheckHalfMessageRequestHeader(string? MsgId);
