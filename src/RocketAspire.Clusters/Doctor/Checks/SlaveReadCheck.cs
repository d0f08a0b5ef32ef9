using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Warns of slaves that refuse pulls. Those of RocketMQ 4, and of the engine without <c>behaveLike</c>, never do.</summary>
internal static class SlaveReadCheck
{
    private const string Name = "reads";

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts)
    {
        var names = facts.Brokers.Where(RefusesPulls).Select(static broker => broker.Name).ToList();
        if (names.Count == 0) yield break;
        yield return DoctorFinding.Warn(
            Name,
            $"{string.Join(", ", names)} {(names.Count == 1 ? "serves" : "serve")} no reads, so consumers wait while a master is gone",
            "set slaveReadEnable=true on each broker");
    }

    private static bool RefusesPulls(BrokerFacts broker)
    {
        if (broker is not { InForce: { } inForce, Runtime.Release.Major: >= 5 }) return false;
        var settings = BrokerSettings.Read(inForce, out _);
        if (broker.Runtime.DeclaresCapabilities && settings.Get(BrokerConf.BehaveLike) is null) return false;
        return settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave && !settings.Get(BrokerConf.SlaveReadEnable);
    }
}
