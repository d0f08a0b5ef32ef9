namespace RocketAspire.Protocol.Bodies;

/// <summary>Body of DELETE_TOPIC_IN_BROKER_LIST (5002), since 5.5.1.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TopicDeletionList(IReadOnlyList<string> Topics)
{
    public byte[] Encode()
    {
        var json = new FastJsonWriter();
        json.StartObject();
        json.Property("topicList", Topics);
        json.EndObject();
        return json.ToArray();
    }

    /// <exception cref="FastJsonException">Not JSON.</exception>
    public static TopicDeletionList Decode(ReadOnlySpan<byte> body) => new(FastJson.Parse(body)["topicList"].AsStrings());
}

/// <summary>Body of DELETE_SUBSCRIPTIONGROUP_LIST (5003), since 5.5.1.</summary>
/// <param name="CleanOffset">Their progress goes too.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupDeletionList(IReadOnlyList<string> Groups, bool CleanOffset)
{
    public byte[] Encode()
    {
        var json = new FastJsonWriter();
        json.StartObject();
        json.Property("cleanOffset", CleanOffset);
        json.Property("groupNameList", Groups);
        json.EndObject();
        return json.ToArray();
    }

    /// <exception cref="FastJsonException">Not JSON.</exception>
    public static GroupDeletionList Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        return new(json["groupNameList"].AsStrings(), json["cleanOffset"].AsBoolean());
    }
}
