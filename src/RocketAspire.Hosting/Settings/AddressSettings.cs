using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Settings;

/// <summary>Checks the broker settings that replace the addresses of a run. Users copy them from the files of other clusters.</summary>
internal static class AddressSettings
{
    private static readonly string[] Keys =
    [
        BrokerConf.BrokerIP1.Name, BrokerConf.BrokerIP2.Name, BrokerConf.BindAddress.Name, BrokerConf.NamesrvAddr.Name,
        BrokerConf.HaMasterAddress.Name, BrokerConf.DLegerPeers.Name, BrokerConf.ControllerAddr.Name,
    ];

    /// <param name="warn">Gets one line for each replaced address that may still lead to the right node.</param>
    /// <exception cref="RocketMQSettingException">A broker would register an address at which no probe or endpoint expects it.</exception>
    public static void Check(ClusterPlan plan, Placement placement, Action<string> warn)
    {
        var others = plan.Settings.RemoveAll(static setting => Keys.Contains(setting.Key));
        if (others.Length == plan.Settings.Length) return;
        var given = TopologyPlanner.Place(plan, placement, out _)?.Brokers ?? [];
        foreach (var broker in given) CheckAdvertised(broker);
        var usual = TopologyPlanner.Place(plan with { Settings = others }, placement, out _)?.Brokers ?? [];
        foreach (var key in Keys)
        {
            var (_, node) = given.Zip(usual).FirstOrDefault(pair => Replaces(pair.First.Conf.Get(key), pair.Second.Conf.Get(key)));
            if (node is null) continue;
            warn($"{key} of {node.Name} replaces {node.Conf.Get(key) ?? "the address"} of this run; "
                + "if the nodes don't reach each other, remove that WithBrokerSetting");
        }
    }

    private static void CheckAdvertised(BrokerNode broker)
    {
        var address = broker.Conf.Get(BrokerConf.BrokerIP1.Name);
        if (string.IsNullOrEmpty(address) || address == broker.Host) return;
        throw new RocketMQSettingException(
            $"brokerIP1 of {broker.Name}: this run expects the broker at {broker.Host}; "
            + "remove that WithBrokerSetting, and pass --host with an IP address if clients need another one");
    }

    private static bool Replaces(string? given, string? usual) =>
        given is not (null or "0.0.0.0") && given.Replace("localhost", RocketMQSettings.Loopback, StringComparison.Ordinal) != usual;
}
