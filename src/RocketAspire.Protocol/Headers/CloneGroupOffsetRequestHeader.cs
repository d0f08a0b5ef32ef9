namespace RocketAspire.Protocol.Headers;

/// <summary>Header of CLONE_GROUP_OFFSET (314).</summary>
/// <param name="SrcGroup">Whose progress is taken over.</param>
/// <param name="DestGroup">The group that receives the offsets.</param>
/// <param name="Topic">One topic; null or empty for all of the source's.</param>
/// <param name="Offline">Also topics that the connected source group has left.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record CloneGroupOffsetRequestHeader(string SrcGroup, string DestGroup, string? Topic, bool Offline);
