using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests;

public sealed class GroupChangesFileTests
{
    private const int Many = TablePacer.LeastPacedEntries;

    private static readonly BrokerOptions Options = new() { BrokerName = "broker-a", Store = TestBroker.StoreIn("/store") };
    private static readonly string Changes = Path.Combine(Options.ConfigDirectory, GroupChangesFile.FileName);

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(23)]
    [InlineData(60)]
    public async Task Each_committed_group_of_a_large_table_survives_a_power_loss(int created)
    {
        var device = new PowerLossDevice(created);
        var (groups, files) = await OpenLargeAsync(device);
        for (var i = 0; i < created; i++) await PutAsync(groups, files, $"late-{i}");
        device.PowerOff();

        // The second loss comes right after a start.
        for (var losses = 0; losses < 2; losses++)
        {
            device = device.PowerCycle();
            var (found, _) = await OpenAsync(device);
            Assert.Equal(groups.ToJson(), found.ToJson());
            Assert.False(device.FileExists(Changes));
            device.PowerOff();
        }
    }

    [Fact]
    public async Task One_new_group_leaves_the_tables_file_alone_until_the_stop()
    {
        var device = new PowerLossDevice(1);
        var (groups, files) = await OpenLargeAsync(device);
        await PutAsync(groups, files, "late");
        Assert.DoesNotContain("late", await SavedAsync(device, groups));

        await files.DisposeAsync();
        Assert.Contains("late", await SavedAsync(device, groups));
        Assert.False(device.FileExists(Changes));
    }

    [Fact]
    public async Task Changes_that_were_left_behind_do_not_bring_a_deleted_group_back()
    {
        var device = new PowerLossDevice(1);
        var (groups, files) = await OpenLargeAsync(device);
        await PutAsync(groups, files, "late");
        groups.Remove("late");
        await PutAsync(groups, files, [.. Enumerable.Range(0, Many).Select(static i => $"more-{i}")]);
        Assert.True(device.FileExists(Changes));
        device.PowerOff();

        var (found, _) = await OpenAsync(device.PowerCycle());
        Assert.Equal(groups.ToJson(), found.ToJson());
    }

    [Fact]
    public async Task A_damaged_file_of_changes_is_read_from_its_copy()
    {
        var device = new PowerLossDevice(1);
        var (groups, files) = await OpenLargeAsync(device);
        await PutAsync(groups, files, "late");
        using (var file = device.Open(Changes, create: false)) file.Write(0, new byte[16]);
        Assert.NotNull((await OpenAsync(device)).Groups.Peek("late"));
    }

    private static async Task<IEnumerable<string>> SavedAsync(PowerLossDevice device, SubscriptionGroupTable groups)
    {
        var file = new StateFile(Path.Combine(Options.ConfigDirectory, groups.FileName), device);
        return SubscriptionGroupAndVersion.Decode(await file.ReadAsync(Ct)).Groups.Keys;
    }

    private static async Task PutAsync(SubscriptionGroupTable groups, TableFiles files, params string[] names)
    {
        Assert.Null(groups.PutWithinLimit([.. names.Select(static name => new SubscriptionGroupConfig { GroupName = name })]));
        Assert.Null(await files.Commits.Groups.CommitAsync(0));
    }

    private static async Task<(SubscriptionGroupTable Groups, TableFiles Files)> OpenLargeAsync(PowerLossDevice device)
    {
        // In a broker, the store has made its folder durable.
        device.CreateDirectory("/store");
        device.FlushDirectory("/");
        var (groups, files) = await OpenAsync(device);
        await PutAsync(groups, files, [.. Enumerable.Range(0, Many).Select(static i => $"group-{i}")]);
        return (groups, files);
    }

    /// <summary>The clock stands still, so nothing is written in the background.</summary>
    private static async Task<(SubscriptionGroupTable Groups, TableFiles Files)> OpenAsync(PowerLossDevice device)
    {
        var (configuration, time) = (new LiveOptions(Options), new ManualTimeProvider());
        var tables = new ReplicatedTables(new(configuration, time), new(configuration, time), new(), new());
        var files = new TableFiles(tables, Options, device, time, NullLogger.Instance);
        await files.LoadAsync(Ct);
        return (tables.Groups, files);
    }
}
