using System.Diagnostics.Metrics;
using System.Net;
using RocketAspire.Hosting.Telemetry;
using RocketAspire.Operations.Timelines;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Hosting.Tests;

public sealed class FailoverExporterTests : IDisposable
{
    private readonly OtlpReceiver _dashboard = new();
    private readonly FailoverRecord _record = new() { Brokers = [new("a", "shop-node", Leads: false, LagBytes: 7)] };

    public void Dispose() => _dashboard.Dispose();

    [Fact]
    public void An_entry_waits_until_the_dashboard_accepts_telemetry()
    {
        Add(EventTexts.Lost);
        using var exporter = ExporterOf("shop", _record);
        _dashboard.Status = HttpStatusCode.ServiceUnavailable;
        exporter.Export();
        _dashboard.Clear();

        _dashboard.Status = HttpStatusCode.OK;
        exporter.Export();

        Assert.True(_dashboard.Has("shop", "logs", "was lost at"));
        Assert.Null(_record.Take());
    }

    [Fact]
    public void Two_clusters_of_one_process_send_only_their_own_metrics()
    {
        using var shop = ExporterOf("shop", _record);
        using var bank = ExporterOf("bank", new() { Brokers = [new("a", "bank-node", Leads: true, LagBytes: 0)] });

        shop.Export();
        bank.Export();

        Assert.Equal((true, false), (_dashboard.Has("shop", "metrics", "shop-node"), _dashboard.Has("shop", "metrics", "bank-node")));
        Assert.Equal((false, true), (_dashboard.Has("bank", "metrics", "shop-node"), _dashboard.Has("bank", "metrics", "bank-node")));
    }

    [Fact]
    public void A_lag_that_becomes_unknown_is_no_longer_sent()
    {
        using var exporter = ExporterOf("shop", _record);
        exporter.Export();
        Assert.True(_dashboard.Has("shop", "metrics", "rocketmq.cluster.replica.lag"));
        _dashboard.Clear();

        _record.Brokers = [_record.Brokers[0] with { LagBytes = null }];
        exporter.Export();

        Assert.True(_dashboard.Has("shop", "metrics", "rocketmq.cluster.leader"));
        Assert.False(_dashboard.Has("shop", "metrics", "rocketmq.cluster.replica.lag"));
    }

    [Fact]
    public void Each_group_has_one_series_of_leaders_so_that_an_election_never_adds_up_to_two()
    {
        using var meter = FailoverMeter.Create("shop", _record);
        using var listener = new MeterListener();
        List<string> seen = [];
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter && instrument.Name == "rocketmq.cluster.leader") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => seen.Add($"{string.Concat(tags.ToArray())} {value}"));
        listener.Start();

        foreach (var leader in (string[])["n0", "none", "n1"])
        {
            _record.Brokers = [new("a", "n0", leader == "n0", 0), new("a", "n1", leader == "n1", 0), new("b", "m0", true, 0)];
            listener.RecordObservableInstruments();
        }

        const string A = "[cluster, shop][group, a]", B = "[cluster, shop][group, b]";
        Assert.Equal([$"{A} 1", $"{B} 1", $"{A} 0", $"{B} 1", $"{A} 1", $"{B} 1"], seen);
    }

    [Fact]
    public void Neither_the_first_leader_nor_a_masters_return_counts_as_an_election()
    {
        Add(EventTexts.LeadsSince, isAtStart: true);
        foreach (var text in (string[])[EventTexts.Lost, EventTexts.LeadsSince, EventTexts.Back, EventTexts.MasterAgain]) Add(text);

        Assert.Equal(1, _record.Elections["a"]);
        Assert.Equal(["leader", "loss", "election", "return", "return"], Enumerable.Range(0, 5).Select(_ => _record.Take()!.Kind));
    }

    private void Add(string text, bool isAtStart = false) => _record.Add(new(DateTimeOffset.Now, text, "n0", "a"), text, isAtStart);

    private FailoverExporter ExporterOf(string cluster, FailoverRecord record) =>
        new(cluster, record, new(new(_dashboard.Address), IsGrpc: false, Headers: null));
}
