using System.Diagnostics.Metrics;

namespace RocketAspire.Hosting.Telemetry;

/// <summary>The metrics of one cluster. They read the record, and ask no node.</summary>
internal static class FailoverMeter
{
    public const string Name = "RocketAspire.Hosting";

    public static Meter Create(string cluster, FailoverRecord record)
    {
        var meter = new Meter(Name);
        // The dashboard adds up each series' maximum in an interval, so a series for each node would count the old and new leader.
        meter.CreateObservableGauge(
            "rocketmq.cluster.leader",
            () => record.Brokers.GroupBy(static broker => broker.Group).Select(group =>
                new Measurement<long>(group.Count(static broker => broker.Leads), new("cluster", cluster), new("group", group.Key))),
            "{leader}",
            "The brokers that take a group's messages as leader or master: 1, or 0 during an outage.");
        meter.CreateObservableCounter(
            "rocketmq.cluster.elections",
            () => record.Elections.Select(group => new Measurement<long>(group.Value, new("cluster", cluster), new("group", group.Key))),
            "{election}",
            "The leaders that a broker group has elected since the cluster was ready.");
        meter.CreateObservableGauge(
            "rocketmq.cluster.replica.lag",
            Lags,
            "By",
            "The bytes of its leader's log that a follower or slave lacks.");
        return meter;

        IEnumerable<Measurement<long>> Lags() =>
            from broker in record.Brokers
            let value = broker.LagBytes
            where value is not null
            select new Measurement<long>(value.Value, new("cluster", cluster), new("group", broker.Group), new("node", broker.Node));
    }
}
