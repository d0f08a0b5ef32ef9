using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Recovery;

/// <param name="MayDiffer">The names behind <c>--set-aside</c>.</param>
internal sealed record RecoveryTargets(IReadOnlyList<RecordedNode> Nodes, IReadOnlyList<string> MayDiffer)
{
    /// <summary>Whether the running masters and slaves among them build their queues again, also without a proven fault.</summary>
    public bool RebuildsQueues { get; init; }

    /// <param name="names">Nodes and hosts.</param>
    public static RecoveryTargets Of(ClusterRecord record, IReadOnlyList<string> names, IReadOnlyList<string> mayDiffer)
    {
        List<string> known = [.. record.Hosts, .. record.Active.Select(static node => node.Name)];
        if (names.Except(known).FirstOrDefault() is { } unknown)
        {
            var advice = record.Hosts.Count > 0 ? "; for a new address, first publish with --replace-host OLD=NEW" : "";
            throw ToolException.NotFound($"there is no host or node {unknown}; there are {string.Join(", ", known)}{advice}");
        }

        var nodes = record.Active.Where(node => names.Contains(node.Name) || names.Contains(node.Host)).ToList();
        var brokers = nodes.Where(static node => !node.IsNameServer).Select(static node => node.Name);
        if (mayDiffer.Except(brokers).FirstOrDefault() is { } other)
            throw ToolException.WrongArgument($"--set-aside {other}: name one of the brokers that this command recovers");
        return new(nodes, mayDiffer);
    }

    public bool Has(string node) => Nodes.Any(one => one.Name == node);
}
