using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>A broker deletes messages earlier than before only with a value that the user has set, never because a line is gone.</summary>
internal static class Retention
{
    public static readonly string[] Keys = [BrokerConf.FileReservedTime.Name, BrokerConf.CleanFileForciblyEnable.Name];

    /// <summary>The recorded values that keep messages longer than the planned ones. A new replica takes those of its group.</summary>
    /// <param name="plan">With the settings of the user only.</param>
    public static IEnumerable<BrokerSetting> Kept(ClusterPlan plan, ClusterTopology placed, ClusterRecord? record)
    {
        var recorded = record?.Active.Select(static node => node.Broker).OfType<BrokerNode>().ToList() ?? [];
        foreach (var broker in placed.Brokers)
        {
            var old = recorded.Find(one => one.Name == broker.Name) ?? recorded.Find(one => one.BrokerName == broker.BrokerName);
            if (old is null) continue;
            foreach (var key in ShortenedKeys(old, broker).Where(key => !BoundSettings.IsSet(plan, broker, key)))
                yield return new(broker.Name, key, BoundSettings.ValueOf(old.Conf, key));
        }
    }

    private static IEnumerable<string> ShortenedKeys(BrokerNode old, BrokerNode planned)
    {
        var (hours, deletesEarly) = (BrokerConf.FileReservedTime, BrokerConf.CleanFileForciblyEnable);
        if (planned.Settings.Get(hours) < old.Settings.Get(hours)) yield return hours.Name;
        if (planned.Settings.Get(deletesEarly) && !old.Settings.Get(deletesEarly)) yield return deletesEarly.Name;
    }
}
