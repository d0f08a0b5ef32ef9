namespace RocketAspire.Protocol.Headers;

/// <summary>Header of DELETE_SUBSCRIPTIONGROUP (207).</summary>
/// <param name="CleanOffset">Forget the group's consumption progress too (field cleanOffset in 5.x, removeOffset in 4.9).</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record DeleteSubscriptionGroupRequestHeader(
    string GroupName,
    [Field("removeOffset", "cleanOffset")] bool CleanOffset);
