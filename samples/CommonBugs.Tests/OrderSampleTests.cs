using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>Runs the three programs of the sample, unchanged, through duplicates, reordering and crashes.</summary>
public sealed class OrderSampleTests
{
    [Fact]
    public async Task Each_order_payment_and_cancellation_takes_effect_once()
    {
        var output = TestContext.Current.TestOutputHelper!;

        var report = await RocketMQChaos.RunAsync(new() { Seeds = CommonBug.CuredSeeds, Progress = output.WriteLine }, ShopAsync);

        output.WriteLine(report.ToString());
        Assert.Contains(report.Reached, one => one is { Service: "api", Fault: RocketMQFaults.CrashAtCommit });
        Assert.Contains(report.Reached, one => one is { Service: "worker", Fault: RocketMQFaults.CrashAtCommit });
        Assert.Contains(report.Reached, one => one is { Service: "worker", Fault: RocketMQFaults.FailedCommit });
        Assert.Contains(report.Reached, one => one is { Service: "api", Fault: RocketMQFaults.UnacknowledgedSend });
        Assert.Contains(report.Reached, one => one is { MessageType: "OrderPayments:paid", Fault: RocketMQFaults.LostTransactionEnd });
    }

    [Fact]
    public async Task A_program_that_fails_at_its_start_is_named_with_its_error()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RocketMQChaos.RunAsync(1, run =>
            run.StartServiceAsync<WorkerDb>("worker", 1, service =>
            {
                Configure(run, service);
                service.Settings["Orders:FailurePercent"] = "200";
            })));

        Assert.StartsWith("The program of worker, instance 1 failed at its start: Orders:FailurePercent: 200", failure.Message);
    }

    private static async Task ShopAsync(RocketMQChaosRun run)
    {
        var api = await run.StartServiceAsync<OrdersDb>("api", instances: 2, service => Configure(run, service));
        var worker = await run.StartServiceAsync<WorkerDb>("worker", instances: 2, service => Configure(run, service));
        var notifier = await run.StartServiceAsync<NoticesDb>("notifier", instances: 1, service => Configure(run, service));
        for (var id = 1; id <= 6; id++)
        {
            var order = new { id = $"order-{id}", customer = id % 2 == 0 ? "ann" : "ben", item = "tea" };
            (await api.HttpClient.PostAsJsonAsync("/orders", order)).EnsureSuccessStatusCode();
            if (id <= 2) (await api.HttpClient.PostAsync($"/orders/{order.id}/payment", null)).EnsureSuccessStatusCode();
            if (id >= 5) (await api.HttpClient.DeleteAsync($"/orders/{order.id}")).EnsureSuccessStatusCode();
        }

        await run.SettleAsync();

        var work = (await worker.HttpClient.GetFromJsonAsync<JsonNode>("/stats"))!;
        Assert.Equal((6, 2, 2, 0), ((int)work["processed"]!, (int)work["paid"]!, (int)work["cancelled"]!, (int)work["outOfOrder"]!));
        var notices = await notifier.QueryAsync((services, token) => services.GetRequiredService<NoticesDb>().Notices.ToListAsync(token));
        run.SameAsWithoutFaults(notices.Select(notice => $"{notice.Customer} {notice.Number}").Order());
        Assert.Equal(6, notices.Count);
    }

    /// <summary>The AppHost sets these values when it runs the sample.</summary>
    private static void Configure(RocketMQChaosRun run, RocketMQChaosServiceOptions service)
    {
        var cluster = run.Server.ConnectionString;
        service.Settings["ConnectionStrings:orders"] = service.Settings["ConnectionStrings:notices"] = cluster;
        service.Settings["ConnectionStrings:workers"] = $"NameServers={cluster};Group=order-worker;Ordered=true";
        service.Settings["ConnectionStrings:notifiers"] = $"NameServers={cluster};Group=order-notifier";
        service.Settings["Orders:Store"] = run.Server.Folder;
        service.Settings["Orders:FailurePercent"] = "0";
    }
}
