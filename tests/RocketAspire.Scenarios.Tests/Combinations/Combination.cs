using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>One value of each dimension, with the plan that an AppHost makes of them.</summary>
/// <param name="row">The values in the order of <see cref="Dimensions"/>, separated by blanks.</param>
internal sealed class Combination(string row)
{
    public const string Topic = "Orders";
    public const string Group = "parcels";
    public const string LiteTopic = "session-7";
    public const int MaxRetries = 1;

    /// <summary>Topology, release, accounts, auto-creation, topic kind, group mode, kept data and route. No value occurs twice.</summary>
    public static readonly string[][] Dimensions =
    [
        [.. ClusterPlan.Names],
        ["engine", .. ImitatedRelease.All.Select(static release => release.Name)],
        ["open", "accounts"],
        ["auto", "declared"],
        ["normal", "fifo", "delay", "transaction", "priority", "lite"],
        ["queues", "ordered", "pop", "ordered-pop"],
        ["fresh", "kept"],
        ["direct", "proxy"],
    ];

    /// <summary>The account of a service that refers to the topic and the group.</summary>
    private static readonly DeclaredAccount Service =
        new(ClusterAccess.ServicePrefix + "shop", "secret-of-shop", "SHOP_SECRET") { Sends = [Topic], Reads = [Topic], Groups = [Group] };

    private readonly string[] _values = row.Split(' ');

    /// <summary>Null: the engine's own behaviour.</summary>
    public ImitatedRelease? Release => ImitatedRelease.Find(_values[1]);

    public AclCredentials? Account => Has("accounts") ? new(Service.Name, Service.Secret) : null;

    public TopicKind Kind => Enum.Parse<TopicKind>(_values[4], ignoreCase: true);

    public bool IsOrdered => Has("ordered") || Has("ordered-pop");

    public bool Pops => Has("pop") || Has("ordered-pop");

    /// <summary>A group that consumes by queues reads the parent topic.</summary>
    public bool ReadsLiteTopic => Kind == TopicKind.Lite && Pops;

    public bool IsKept => Has("kept");

    public bool UsesProxy => Has("proxy");

    public IEnumerable<(string, string)> Pairs => _values.SelectMany((one, index) => _values.Skip(index + 1).Select(other => (one, other)));

    /// <exception cref="RocketMQSettingException">The options contradict each other.</exception>
    public ClusterPlan Plan()
    {
        List<GivenSetting> given = [new("topology", "--topology", _values[0]), new("proxy", "--proxy", UsesProxy ? "true" : "false")];
        if (Release is not null) given.Add(new("behave-like", "--behave-like", Release.Name));
        var settings = RocketMQSettings.Read(given);
        var creates = Has("auto") ? "true" : "false";
        var lines = $"""
            autoCreateTopicEnable={creates}
            autoCreateSubscriptionGroup={creates}
            transactionTimeOut=1000
            transactionCheckInterval=1000
            transactionCheckMax=200
            mappedFileSizeConsumeQueue=200000
            messageDelayLevel={string.Join(' ', Enumerable.Repeat("1s", 18))}
            """;
        var attributes = ImmutableSortedDictionary<string, string>.Empty;
        if (ReadsLiteTopic) attributes = attributes.Add(GroupAttributes.LiteBindTopic, Topic);
        return ClusterPlan.Named(settings.Topology!, "combined")!.With(settings) with
        {
            Settings = [TestPlans.LongSlaveTimeout, .. TestPlans.Of([], lines).Settings],
            Topics = [new(Topic) { Kind = Kind, Queues = 2 }],
            ConsumerGroups = [new(Group) { IsOrdered = IsOrdered, Pops = Pops, MaxRetries = MaxRetries, Attributes = attributes }],
            Access = Account is null ? null : new("secret-of-nodes", [Service]),
        };
    }

    /// <summary>Why the plan refuses the combination; null when it doesn't.</summary>
    public string? Refusal()
    {
        try
        {
            var topology = PlacedCluster.InBlock(Plan(), PortRange.Default.First, "data", Release);
            var traits = PlannedDefects.TraitsOf(Plan(), topology) | (UsesProxy && Pops ? ClusterTraits.Proxy : ClusterTraits.None);
            return PlannedDefects.Warnings(topology.Abilities, traits)
                .FirstOrDefault(static line => line.Contains(ReleaseDefects.PopsOfProxyRejected.Symptom, StringComparison.Ordinal));
        }
        catch (RocketMQSettingException e)
        {
            return e.Message;
        }
    }

    public override string ToString() => row;

    private bool Has(string value) => _values.Contains(value);
}
