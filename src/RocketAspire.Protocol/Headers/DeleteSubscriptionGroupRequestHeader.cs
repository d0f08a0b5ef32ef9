namespace RocketAspire.Protocol.Headers;

/// <param name="CleanOffset">Forget the group's consumption progress too (field cleanOffset in 5.x, removeOffset in 4.9).</param>
[Header]
internal sealed partial record DeleteSubscriptionGroupRequestHeader(
    string GroupName,
    [Field("removeOffset", "cleanOffset")] bool CleanOffset);
