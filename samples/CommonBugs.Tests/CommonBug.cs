using System.Globalization;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>One test runs against a service with a bug, and against its cured version.</summary>
public abstract class CommonBug
{
    internal static readonly int CuredSeeds = int.Parse(
        Environment.GetEnvironmentVariable("CURED_SEEDS") ?? "20", CultureInfo.InvariantCulture);

    [Fact]
    public async Task The_bug_is_found_within_20_seeds()
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(
            () => RocketMQChaos.RunAsync(20, run => TestAsync(run, isCured: false)));

        TestContext.Current.TestOutputHelper!.WriteLine(verdict.Message);
        Assert.True(verdict.Faults != RocketMQFaults.None, verdict.Message);
        Assert.Contains("differs from the run without faults", verdict.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cured_service_passes()
    {
        var options = new RocketMQChaosOptions { Seeds = CuredSeeds, Progress = TestContext.Current.TestOutputHelper!.WriteLine };

        var report = await RocketMQChaos.RunAsync(options, run => TestAsync(run, isCured: true));

        options.Progress(report.ToString());
        Assert.Equal(CuredSeeds, report.Seeds);
    }

    protected abstract Task TestAsync(RocketMQChaosRun run, bool isCured);

    /// <summary>Sends orders to two instances, and expects one parcel for each.</summary>
    private protected static async Task ShipAsync(RocketMQChaosRun run, Func<string, ShopDatabase, HostApplicationBuilder> service)
    {
        var db = new ShopDatabase();
        await run.StartServiceAsync(instances: 2, connectionString => service(connectionString, db).Build());
        for (var id = 0; id < 20; id++) await run.SendAsync(RocketMQMessage.Of("Orders", new Order(id)));
        await run.SettleAsync();
        run.SameAsWithoutFaults(db.Parcels.Select(parcel => parcel.OrderId).Order());
    }
}
