using RocketAspire.Client;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>What the report of a test that passes says about its gaps.</summary>
public sealed class ChaosReportTests
{
    private static readonly RocketMQChaosOptions One = new() { Seeds = 1 };

    [Fact]
    public async Task A_service_without_crash_points_is_named_although_another_service_has_some()
    {
        var report = await RocketMQChaos.RunAsync(One, static async run =>
        {
            await StartAsync(run, "marked", static _ => RocketMQCrashPoint.Mark("before commit"));
            await StartAsync(run, "unmarked", static _ => { });
            await SmallService.SendOrdersAsync(run, 1);
        });

        Assert.Contains(
            "unmarked: CrashAtCommit needs a commit of EF Core or a call of RocketMQCrashPoint.Mark in a service that the run started.",
            report.NeverTried);
        Assert.Contains(report.NeverTried, static line => line.StartsWith("unmarked: FailedCommit needs", StringComparison.Ordinal));
        Assert.DoesNotContain(report.NeverTried, static line => line.StartsWith("marked:", StringComparison.Ordinal));
        Assert.Equal(RocketMQFaults.None, report.LeftOut);
    }

    [Theory]
    [InlineData("MessageType", null)]
    [InlineData("what", "what")]
    public async Task Types_in_a_header_are_reported_apart_and_keep_their_numbers_in_Replay(string header, string? option)
    {
        var options = new RocketMQChaosOptions { Replay = ["Redelivery of orders #2 in group shop"], TypeProperty = option };

        var report = await RocketMQChaos.RunAsync(options, async run =>
        {
            await StartAsync(run, "shop", message =>
            {
                if (message.Property(header) == "Paid") RocketMQCrashPoint.Mark("saved");
            });
            foreach (var type in (string[])["Placed", "Paid"])
            {
                var properties = new Dictionary<string, string> { [header] = type };
                await run.SendAsync(Clients.Message("orders", "1") with { Properties = properties });
            }

            await run.SettleAsync();
        });

        Assert.Equal(new("shop", "orders (Paid)", RocketMQFaults.Redelivery, 1), Assert.Single(report.Reached));
        Assert.Contains("shop, orders (Placed): no seed hit it with Redelivery", report.ToString(), StringComparison.Ordinal);
        Assert.Contains("shop, orders (Placed): its handler has no commit of EF Core and no RocketMQCrashPoint.", report.NeverTried);
    }

    [Fact]
    public async Task A_type_property_that_no_message_has_is_refused()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => RocketMQChaos.RunAsync(One with { TypeProperty = "tpye" }, ShopAsync));

        Assert.StartsWith("No message has the property tpye.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_report_names_the_faults_that_the_options_leave_out()
    {
        var faults = RocketMQFaults.Default & ~RocketMQFaults.Failover & ~RocketMQFaults.FailedCommit;

        var report = await RocketMQChaos.RunAsync(One with { Faults = faults }, ShopAsync);

        Assert.Equal("NOT TESTED, because Faults leaves them out: Failover, FailedCommit", report.ToString().Split(Environment.NewLine)[1]);
    }

    private static async Task ShopAsync(RocketMQChaosRun run)
    {
        await StartAsync(run, "shop", static _ => { });
        await SmallService.SendOrdersAsync(run, 1);
    }

    private static Task<RocketMQChaosService> StartAsync(RocketMQChaosRun run, string name, Action<RocketMQReceivedMessage> handle) =>
        run.StartServiceAsync(name, 1, connectionString => SmallService.Worker(connectionString, name, (_, message) =>
        {
            handle(message);
            return Task.CompletedTask;
        }).Build());
}
