namespace RocketAspire.Protocol.Remoting;

/// <summary>What a slave or follower says about a change that only its master makes.</summary>
internal static class SlaveRemarks
{
    /// <summary>The remark of a refusal, in the words of Apache's 4.9.</summary>
    public const string Refused = "Can't modify topic or subscription group from slave broker, please execute it from master broker.";

    /// <summary>The remark of the engine's success code for a deletion, which Apache's tools send to each replica.</summary>
    public const string DeletionLeft = "this broker is not the master of its group, and deletes only what its master deletes";

    /// <summary>The field with which the engine marks the settings of a node that isn't the elected leader of its group.</summary>
    public const string FollowsField = "follows";
}
