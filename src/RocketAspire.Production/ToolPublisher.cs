using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production;

/// <summary>Publishes a named topology without an AppHost. The folder supplies the declarations that the user leaves open.</summary>
/// <param name="declared">The content of <c>--topics</c>; null without that option.</param>
/// <param name="environment">Returns a variable; null when it isn't set.</param>
internal sealed class ToolPublisher(PublishRequest request, ClusterPlan plan, DeclarationSet? declared, Func<string, string?> environment)
{
    /// <summary>Options of the tool change these, or they follow from the places of the nodes.</summary>
    private static readonly string[] SetByOptions =
    [
        "namesrvAddr", "controllerAddr", "brokerIP1", "brokerRole", "flushDiskType", "inSyncReplicas", "totalReplicas", "slaveTimeout",
        "metricsPromExporterPort",
    ];

    public PublishedCluster Into(FormerFolder folder)
    {
        var placed = (request with { Publisher = Publisher.Tool }).Into(folder);
        if (folder.IsAdopted) AdoptedCluster.CheckKept(placed, plan);
        else if (WhyOfAppHost(placed) is { } reason) throw OfAppHost(reason);

        var former = folder.ReadDeclarations();
        var file = declared ?? former;
        var listed = declared?.Accounts ?? former?.Accounts ?? [];
        var hasAccounts = AccountChoice.Generates(placed, plan, isCalled: false);
        var complete = plan with
        {
            Topics = [.. file?.Topics ?? []],
            ConsumerGroups = [.. file?.Groups ?? []],
            Access = hasAccounts ? new ListedAccounts(placed, environment).Of(listed) : null,
        };
        var cluster = PublishedCluster.Make(placed, complete);
        if (hasAccounts || declared?.Accounts is not [_, ..]) return cluster;
        return cluster with { Summary = [.. cluster.Summary, "--topics: the accounts of the file are left out without --accounts true"] };
    }

    private static RocketMQSettingException OfAppHost(string reason) =>
        new($"{reason}, and this command would drop what the AppHost declares; publish the folder from its AppHost");

    /// <returns>Null when the folder is new, or the tool has published it.</returns>
    private string? WhyOfAppHost(PublishRequest placed)
    {
        if (placed.Former.Record is not { } record || record.Publisher == Publisher.Tool) return null;
        if (record.Publisher == Publisher.AppHost || record.Environment is not null) return "an AppHost has published this folder";

        // A record up to 0.5.0 doesn't name its publisher. The tool of these versions had neither secrets nor settings of brokers.
        if (record.Secrets.Count > 0) return "the folder's cluster has the secrets of an AppHost";
        var own = OwnSettings(record, placed).Distinct().ToList();
        return own.Count == 0 ? null : $"the folder's cluster has settings of an AppHost ({string.Join(", ", own)})";
    }

    private IEnumerable<string> OwnSettings(ClusterRecord record, PublishRequest placed)
    {
        var ofRecordedRelease = placed with { Containers = placed.Containers with { ImageTag = record.Release?.ToString() } };
        var usual = PublishedCluster.Arrange(plan, ofRecordedRelease, keepsRetention: false).Topology.Brokers;
        return
            from broker in usual
            from line in record.Find(broker.Name)?.Settings.Lines ?? []
            where !SetByOptions.Contains(line.Key) && !ProductionSettings.IsForLoneMaster(line.Key)
            where BrokerConf.Find(line.Key) is not { } key || record.Release?.Reads(key) != false
            where BoundSettings.ValueOf(broker.Conf, line.Key) != line.Value.TrimEnd('/')
            select line.Key;
    }
}
