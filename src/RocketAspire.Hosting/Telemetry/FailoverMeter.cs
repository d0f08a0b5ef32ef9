using System.Diagnostics.Metrics;

namespace RocketAspire.Hosting.Telemetry;

/// <summary>The metrics of one cluster. They read the record, and ask no node.</summary>
internal static class FailoverMeter
{
    public const string Name = "RocketAspire.Hosting";

    public static Meter Create(string cluster, FailoverRecord record)
    {
        var meter = new Meter(Name);
        meter.CreateObservableGauge(
            "rocketmq.cluster.leader",
            () => OfBrokers(static broker => broker.Leads ? 1 : 0),
            "{leader}",
            "1 for a broker that takes its group's messages as leader or master, and 0 for the others.");
        meter.CreateObservableCounter(
            "rocketmq.cluster.elections",
            () => record.Elections.Select(group => new Measurement<long>(group.Value, new("cluster", cluster), new("group", group.Key))),
            "{election}",
            "The leaders that a broker group has elected since the cluster was ready.");
        meter.CreateObservableGauge(
            "rocketmq.cluster.replica.lag",
            () => OfBrokers(static broker => broker.LagBytes),
            "By",
            "The bytes of its leader's log that a follower or slave lacks.");
        return meter;

        IEnumerable<Measurement<long>> OfBrokers(Func<BrokerSample, long?> read) =>
            from broker in record.Brokers
            let value = read(broker)
            where value is not null
            select new Measurement<long>(value.Value, new("cluster", cluster), new("group", broker.Group), new("node", broker.Node));
    }
}
