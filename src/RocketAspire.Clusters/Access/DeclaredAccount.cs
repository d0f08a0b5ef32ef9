using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Access;

/// <summary>An account that each broker of a cluster must have.</summary>
/// <param name="Name">Longer than six characters, as ACL 1.0 demands.</param>
/// <param name="Variable">The name under which a published cluster keeps the secret.</param>
internal sealed record DeclaredAccount(string Name, string Secret, string Variable)
{
    public bool IsAdministrator { get; init; }

    /// <summary>Whether it may send to each topic and consume as each group.</summary>
    public bool UsesAll { get; init; }

    public ImmutableArray<string> Sends { get; init; } = [];

    public ImmutableArray<string> Reads { get; init; } = [];

    public ImmutableArray<string> Groups { get; init; } = [];

    /// <summary>The permissions that a topics file gives it, instead of those that follow from the lists above.</summary>
    public IReadOnlyList<PolicyEntryInfo>? Listed { get; init; }

    public UserInfo User => new(Name, Secret, IsAdministrator ? UserInfo.Super : UserInfo.Normal);

    /// <summary>Each client may write message traces.</summary>
    private IEnumerable<(string Topic, bool Sends, bool Reads)> Topics =>
        Sends.Append(TopicNames.TraceTopic).Union(Reads).Order(StringComparer.Ordinal)
            .Select(topic => (topic, Sends.Contains(topic) || topic == TopicNames.TraceTopic, Reads.Contains(topic)));

    /// <summary>
    /// A consumer sends a failed message to its retry topic under a group that all clients share, and Apache's brokers check that group.
    /// </summary>
    private IEnumerable<string> AllowedGroups => Groups.IsEmpty ? [] : Groups.Add("CLIENT_INNER_PRODUCER");

    /// <summary>The policies of ACL 2.0. Clients need <c>Get</c> for the first and last offsets of a queue.</summary>
    public IReadOnlyList<PolicyEntryInfo> Policies =>
        IsAdministrator ? []
        : Listed is not null ? Listed
        : UsesAll ? [Allow("Topic:*", sends: true, reads: true), Allow("Group:*", sends: false, reads: true)]
        : [
            .. Topics.Select(static one => Allow("Topic:" + one.Topic, one.Sends, one.Reads)),
            .. AllowedGroups.Select(static group => Allow("Group:" + group, sends: false, reads: true)),
            .. PopRetryGroups.Select(static group => Allow("Group:" + group, sends: false, reads: true)),
        ];

    /// <summary>
    /// Apache's ACL 2.0 takes the retry topic of a popping group for a group of its own. A consumer needs that group to finish a retry,
    /// under the name that brokers use with <c>enableRetryTopicV2</c> and under the one without.
    /// </summary>
    public IEnumerable<string> PopRetryGroups =>
        Groups.SelectMany(group => Reads.SelectMany(topic => (string[])[$"{group}+{topic}", $"{group}_{topic}"])).Except(Groups);

    public override string ToString() => Name;

    private static PolicyEntryInfo Allow(string resource, bool sends, bool reads) =>
        new(resource, [.. sends ? ["Pub"] : Array.Empty<string>(), .. reads ? ["Sub"] : Array.Empty<string>(), "Get"], [], AclInfo.Allow);
}
