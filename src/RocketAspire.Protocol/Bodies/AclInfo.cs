using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>What a user may do with some resources.</summary>
/// <param name="Resource"><c>Topic:name</c>, <c>Group:prefix*</c>, <c>Cluster:*</c>, or <c>*</c> for everything.</param>
/// <param name="Actions"><c>All</c>, or some of <c>Pub</c>, <c>Sub</c>, <c>Create</c>, <c>Update</c>, <c>Delete</c>, <c>Get</c>,
/// <c>List</c>.</param>
/// <param name="SourceIps">Addresses and CIDR ranges from which it counts; empty: from everywhere.</param>
/// <param name="Decision"><c>Allow</c> or <c>Deny</c>.</param>
public sealed record PolicyEntryInfo(string? Resource, IReadOnlyList<string> Actions, IReadOnlyList<string> SourceIps, string? Decision);

/// <summary>Policies of one kind.</summary>
/// <param name="PolicyType"><c>Custom</c>, which null means too, or <c>Default</c>: asked when no custom one matches.</param>
/// <param name="Entries">At most one for a resource.</param>
public sealed record PolicyInfo(string? PolicyType, IReadOnlyList<PolicyEntryInfo> Entries);

/// <summary>The policies of a user of ACL 2.0 as requests and answers carry them (3006 to 3010).</summary>
/// <param name="Subject"><c>User:name</c>.</param>
/// <param name="Policies">Custom and default ones.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/AclInfo.java
/// </remarks>
public sealed record AclInfo(string? Subject, IReadOnlyList<PolicyInfo> Policies) : IFastJsonObject
{
    public const string UserPrefix = "User:";
    public const string Custom = "Custom";
    public const string Default = "Default";
    public const string Allow = "Allow";
    public const string Deny = "Deny";

    internal byte[] Encode() => FastJsonWriter.Encode(this);

    internal static byte[] EncodeList(IEnumerable<AclInfo> acls) => FastJsonWriter.Encode(acls);

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Objects("policies", Policies, policy =>
        {
            json.Objects("entries", policy.Entries, entry => Write(json, entry));
            json.Property("policyType", policy.PolicyType);
        });
        json.Property("subject", Subject);
    }

    private static void Write(FastJsonWriter json, PolicyEntryInfo entry)
    {
        json.Property("actions", entry.Actions);
        json.Property("decision", entry.Decision);
        json.Property("resource", entry.Resource);
        // Left out as Apache does: its tool prints what is there.
        if (entry.SourceIps.Count > 0) json.Property("sourceIps", entry.SourceIps);
    }

    internal static AclInfo Decode(ReadOnlySpan<byte> body) => Read(FastJson.Parse(body));

    /// <summary>An empty body is an empty list.</summary>
    internal static List<AclInfo> DecodeList(ReadOnlySpan<byte> body) => body.IsEmpty ? [] : FastJson.Parse(body).AsList(Read);

    internal static AclInfo Read(FastJsonElement acl) => new(acl["subject"].AsString(), acl["policies"].AsList(ReadPolicy));

    private static PolicyInfo ReadPolicy(FastJsonElement policy) =>
        new(policy["policyType"].AsString(), policy["entries"].AsList(ReadEntry));

    private static PolicyEntryInfo ReadEntry(FastJsonElement entry) =>
        new(entry["resource"].AsString(), entry["actions"].AsStrings(), entry["sourceIps"].AsStrings(), entry["decision"].AsString());
}
