namespace RocketAspire.Protocol.Headers;

/// <param name="SrcGroup">Whose progress is taken over.</param>
/// <param name="Topic">One topic; null or empty for all of the source's.</param>
/// <param name="Offline">Also topics that the connected source group has left.</param>
[Header]
internal sealed partial record CloneGroupOffsetRequestHeader(string SrcGroup, string DestGroup, string? Topic, bool Offline);
