using System.Collections.Immutable;
using System.Net;

namespace RocketAspire.Broker.AclV2;

/// <summary>The policies of one user. Never changes.</summary>
/// <param name="Custom">At most one for a resource.</param>
/// <param name="Default">The same; asked when no custom one matches.</param>
internal sealed record AclV2Policies(ImmutableArray<AclV2Entry> Custom, ImmutableArray<AclV2Entry> Default)
{
    public static readonly AclV2Policies None = new([], []);

    public bool IsEmpty => Custom.IsEmpty && Default.IsEmpty;

    /// <summary>With these added, each in the place of the one for the same resource.</summary>
    /// <exception cref="AclV2Exception">Something in them is wrong.</exception>
    public AclV2Policies With(IReadOnlyList<PolicyInfo> policies)
    {
        if (policies.Count == 0) throw new AclV2Exception("The policies is empty.");
        var after = this;
        foreach (var policy in policies)
        {
            if (policy.Entries.Count == 0) throw new AclV2Exception("The policy entries is empty.");
            foreach (var info in policy.Entries)
            {
                var entry = AclV2Entry.From(info);
                after = IsDefault(policy.PolicyType)
                    ? after with
                    {
                        Default = Put(after.Default, entry),
                    }
                    : after with
                    {
                        Custom = Put(after.Custom, entry),
                    };
            }
        }

        return after;
    }

    public AclV2Policies Without(string? policyType, AclV2Resource resource) => IsDefault(policyType)
        ? this with { Default = Default.RemoveAll(entry => entry.Resource == resource) }
        : this with { Custom = Custom.RemoveAll(entry => entry.Resource == resource) };

    /// <summary>The policy that decides, or null when none matches.</summary>
    /// <remarks>
    /// The most exact one, as Apache chooses after 5.3.3; 5.3 takes the shortest prefix first
    /// (https://github.com/apache/rocketmq/issues/9539), by which a wide permission beats a narrow refusal.
    /// </remarks>
    public AclV2Entry? Find(AclV2Requirement need, IPAddress remote) => Find(Custom, need, remote) ?? Find(Default, need, remote);

    /// <param name="resourceFilter">Only those whose resource has this in it; null or empty: all.</param>
    public AclInfo Info(string user, string? resourceFilter = null)
    {
        var policies = new List<PolicyInfo>(2);
        foreach (var (type, entries) in ((string, ImmutableArray<AclV2Entry>)[])[(AclInfo.Custom, Custom), (AclInfo.Default, Default)])
        {
            List<PolicyEntryInfo> told = [.. entries.Select(static entry => entry.Info)];
            if (!string.IsNullOrWhiteSpace(resourceFilter))
                told.RemoveAll(entry => !entry.Resource!.Contains(resourceFilter, StringComparison.Ordinal));
            if (told.Count > 0) policies.Add(new(type, told));
        }

        return new(AclInfo.UserPrefix + user, policies);
    }

    private static bool IsDefault(string? policyType) => AclV2User.Is(policyType, AclInfo.Default);

    private static ImmutableArray<AclV2Entry> Put(ImmutableArray<AclV2Entry> entries, AclV2Entry entry)
    {
        for (var i = 0; i < entries.Length; i++)
        {
            if (entries[i].Resource == entry.Resource) return entries.SetItem(i, entry);
        }

        return entries.Add(entry);
    }

    private static AclV2Entry? Find(ImmutableArray<AclV2Entry> entries, AclV2Requirement need, IPAddress remote)
    {
        AclV2Entry? found = null;
        foreach (var entry in entries)
        {
            if (!entry.Matches(need, remote)) continue;
            var more = found is null ? 1 : entry.Resource.Exactness.CompareTo(found.Resource.Exactness);
            if (more > 0 || (more == 0 && entry.Denies)) found = entry;
        }

        return found;
    }
}
