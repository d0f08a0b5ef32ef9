namespace RocketAspire.Protocol.Headers;

/// <summary>Header of RESUME_CHECK_HALF_MESSAGE (323).</summary>
/// <param name="MsgId">The offsetMsgId of the message that was given up.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record ResumeCheckHalfMessageRequestHeader(string? MsgId);
