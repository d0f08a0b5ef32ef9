using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Declarations;

/// <summary>A running master that gets declarations: what it can do, and the topics and groups that it has.</summary>
internal sealed record DeclaredMaster(BrokerEndpoint Broker, BrokerAbilities Abilities, MasterTables Tables)
{
    /// <summary>Declarations leave its topics alone. <see cref="Tables"/> has them as they were before the drain.</summary>
    public bool IsDrained => DrainMark.IsOn(Tables.Topics);

    public BrokerRelease Release => new(Broker, Abilities.Release);

    /// <summary>The topics as the master has them now, with the changes of a drain.</summary>
    public IReadOnlyDictionary<string, TopicConfig> StoredTopics { get; private init; } = Tables.Topics;

    /// <param name="topics">The declared topics. Without one, the release alone decides.</param>
    public static async Task<DeclaredMaster> ReadAsync(OperationContext call, BrokerEndpoint broker, IEnumerable<DeclaredTopic> topics)
    {
        var release = await BrokerRelease.OfAsync(call, broker).ConfigureAwait(false);
        var abilities = new BrokerAbilities($"broker {broker.BrokerName}", release.Least);
        if (release.Is50 && topics.Any()) abilities = await WithDefectsAsync(call, broker, abilities).ConfigureAwait(false);
        if (release.Least.HasLiteTopics && topics.Any(static topic => topic.IsLite))
            abilities = abilities with { WhyNoLiteTopics = (await LiteBrokers.WhyNotAsync(call, broker).ConfigureAwait(false))?.Message };
        return await ReadAsync(call, broker, abilities).ConfigureAwait(false);
    }

    public static async Task<DeclaredMaster> ReadAsync(OperationContext call, BrokerEndpoint broker, BrokerAbilities abilities)
    {
        var tables = await MasterTables.ReadAsync(call, broker.Address).ConfigureAwait(false);
        var opened = tables.Topics.ToDictionary(static one => one.Key, static one => DrainMark.Open(one.Value));
        return new(broker, abilities, tables with { Topics = opened }) { StoredTopics = tables.Topics };
    }

    private static async Task<BrokerAbilities> WithDefectsAsync(OperationContext call, BrokerEndpoint broker, BrokerAbilities abilities)
    {
        try
        {
            var setup = await BrokerSetup.ReadAsync(call.Connection, broker.Address, call.Token).ConfigureAwait(false);
            if (setup.IsEngine) return abilities;
            var settings = setup.Settings;
            var nodes = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
            var isDLedger = settings.GetValueOrDefault(BrokerConf.EnableDLegerCommitLog.Name) == "true";
            // The settings also tell of a slave that is down.
            var hasCopies = isDLedger || settings.GetValueOrDefault(BrokerConf.TotalReplicas.Name) is not (null or "1")
                || nodes.Any(node => node.BrokerName == broker.BrokerName && !node.IsMaster);
            return abilities with { FailsToCopyAttributes = hasCopies && setup.Release?.FailsToCopyKinds == true };
        }
        catch (RocketMQResponseException e) when (e.Code == ResponseCode.NoPermission)
        {
            call.Note($"the account may not read the settings of {broker.BrokerName}, so only its release is checked");
            return abilities;
        }
    }
}
