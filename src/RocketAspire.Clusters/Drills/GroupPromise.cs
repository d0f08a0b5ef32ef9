using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Drills;

/// <summary>What the settings of a broker group promise when it loses the node that takes its messages.</summary>
/// <param name="Survivors">How many replicas must keep up for that.</param>
internal sealed record GroupPromise(string Text, int Survivors)
{
    /// <summary>Whether another node takes the messages during the outage.</summary>
    public bool Elects { get; private init; }

    /// <summary>Whether another node delivers messages during the outage.</summary>
    public bool Delivers { get; private init; }

    /// <summary>Whether that node has each acknowledged message.</summary>
    public bool IsComplete { get; private init; }

    public string Role => Elects ? "leader" : "master";

    /// <param name="group">With the settings that its nodes report.</param>
    /// <param name="size">The number of its planned nodes.</param>
    /// <param name="electsUnclean">Whether the controllers may appoint a replica that isn't in sync.</param>
    public static GroupPromise Of(ReplicaGroup group, int size, bool electsUnclean)
    {
        var leader = group.Leader;
        var majority = (size / 2) + 1;
        if (size == 1) return new("the group has no replica, so it neither takes nor delivers messages until its master is back", 0);
        if (!leader.Node.HasElectedMaster) return OfSlaves(group);
        if (!leader.Node.IsControlled) return Election("a majority elects a leader that has each acknowledged message", majority, true);

        var settings = leader.Node.Settings;
        var (waitsForAll, least) = (settings.Get(BrokerConf.AllAckInSyncStateSet), settings.Get(BrokerConf.MinInSyncReplicas));
        // The engine elects by majority also in controller mode. Apache's new master takes no messages with too few replicas.
        var survivors = leader.Runtime.DeclaresCapabilities ? majority
            : waitsForAll ? least
            : Math.Max(least, settings.Get(BrokerConf.InSyncReplicas));
        var risk = electsUnclean ? "with enableElectUncleanMaster=true"
            : waitsForAll || leader.Runtime.DeclaresCapabilities ? null
            : "without allAckInSyncStateSet=true";
        return risk is null
            ? Election("the controllers appoint a replica that is in sync", survivors, true)
            : Election($"the controllers appoint a replica, which may lack acknowledged messages {risk}", survivors, false);
    }

    private static GroupPromise Election(string text, int survivors, bool isComplete) =>
        new(text, survivors) { Elects = true, Delivers = true, IsComplete = isComplete };

    private static GroupPromise OfSlaves(ReplicaGroup group)
    {
        const string Slave = "a slave serves reads and doesn't take over; ";
        const string Unreadable = "messages that it hasn't copied are unreadable until the master is back";
        var refusals = group.Copies.Select(WhyNoReads).OfType<string>().ToList();
        if (refusals.Count > 0 && refusals.Count == group.Copies.Count) return new("a slave doesn't take over, and " + refusals[0], 1);

        var promise = new GroupPromise(Slave + Unreadable, 1) { Delivers = true };
        if (!group.Leader.Node.IsSynchronousMaster) return promise;
        var risk = WhyAlone(group.Leader) ?? (refusals.Count > 0 ? "a slave that serves no reads may be the one that has a message" : null);
        return risk is null
            ? promise with { Text = Slave + "it has each acknowledged message", IsComplete = true }
            : promise with { Text = $"{Slave}{risk}, so {Unreadable}" };
    }

    private static string? WhyNoReads(ReplicaNode slave)
    {
        var settings = slave.Node.Settings;
        if ((settings.Get(BrokerConf.BrokerPermission) & PermName.Read) == 0) return "its brokerPermission allows no reads";
        return IsRocketMQ5(slave) && !settings.Get(BrokerConf.SlaveReadEnable)
            ? "on RocketMQ 5 it serves reads only with slaveReadEnable=true"
            : null;
    }

    /// <summary>Why a synchronous master may acknowledge a message that no slave has. RocketMQ 4 reads none of these settings.</summary>
    private static string? WhyAlone(ReplicaNode master)
    {
        if (!IsPlainEngine(master) && !IsRocketMQ5(master)) return null;
        var settings = master.Node.Settings;
        if (settings.Get(BrokerConf.InSyncReplicas) < 2) return "with inSyncReplicas=1 the master doesn't wait for it";
        // The engine never lowers the number, and must not promise more than production does.
        var canLower = master.Runtime.DeclaresCapabilities || TableSettings.IsOn(master.Node.Conf.Get("enableSlaveActingMaster") ?? "");
        return canLower && settings.Get(BrokerConf.EnableAutoInSyncReplicas) && settings.Get(BrokerConf.MinInSyncReplicas) < 2
            ? "with enableAutoInSyncReplicas=true the master doesn't wait for a slave that is away"
            : null;
    }

    private static bool IsPlainEngine(ReplicaNode node) =>
        node.Runtime.DeclaresCapabilities && node.Node.Settings.Get(BrokerConf.BehaveLike) is null;

    private static bool IsRocketMQ5(ReplicaNode node) => !IsPlainEngine(node) && node.Release?.Major >= 5;
}
