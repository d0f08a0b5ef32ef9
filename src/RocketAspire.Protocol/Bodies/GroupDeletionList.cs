namespace RocketAspire.Protocol.Bodies;

/// <summary>Body of DELETE_SUBSCRIPTIONGROUP_LIST (5003), since 5.5.1.</summary>
/// <param name="CleanOffset">Their progress goes too.</param>
internal sealed record GroupDeletionList(IReadOnlyList<string> Groups, bool CleanOffset)
{
    public static GroupDeletionList Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        return new(json["groupNameList"].AsStrings(), json["cleanOffset"].AsBoolean());
    }
}
