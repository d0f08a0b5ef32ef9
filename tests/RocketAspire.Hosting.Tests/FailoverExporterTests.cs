using System.Net;
using RocketAspire.Hosting.Telemetry;
using RocketAspire.Operations.Timelines;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Hosting.Tests;

/// <summary>What the AppHost itself sends to Aspire's dashboard.</summary>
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
        using var bank = ExporterOf("bank", new() { Brokers = [new("a", "bank-node", Leads: true, LagBytes: null)] });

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
