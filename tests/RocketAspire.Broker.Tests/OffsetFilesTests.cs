using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests;

/// <summary>Apache's broker keeps offsets in one of two files, depending on <c>enableLmq</c>.</summary>
public sealed class OffsetFilesTests : IAsyncLifetime
{
    private const string Plain = "consumerOffset.json";
    private const string Lmq = "lmqConsumerOffset.json";

    private readonly TemporaryFolder _folder = new();
    private readonly CollectedLogs _logs = new();

    /// <summary>The queue has the messages that the tests' offsets count, because the engine lowers an offset beyond its end.</summary>
    public async ValueTask InitializeAsync()
    {
        await using (var broker = await TestBroker.StartAsync(folder: _folder)) await Popping.PopTests.FillAsync(broker, 20);
        foreach (var file in Directory.GetFiles(PathOf(""), Plain + "*")) File.Delete(file);
    }

    public ValueTask DisposeAsync()
    {
        _logs.Dispose();
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(null, true, Lmq)]
    [InlineData(null, false, Lmq)]
    [InlineData(null, true, Lmq + ".bak")]
    [InlineData(null, true, Plain)]
    [InlineData("4.9", true, Lmq)]
    [InlineData("5.3", true, Lmq)]
    [InlineData("5.3", false, Plain)]
    public async Task The_only_file_of_Apaches_store_is_read(string? release, bool enableLmq, string file)
    {
        Write(file, OfApache(10));

        Assert.Equal(10, await RunAsync(release, enableLmq));
    }

    [Theory]
    [InlineData(false, Lmq, Plain, 60)]
    [InlineData(true, Plain, Lmq, 60)]
    [InlineData(true, Lmq, Plain + ".bak", 60)]
    [InlineData(true, Lmq + ".bak", Plain, 60)]
    // A copied store has the times of the copy, so the setting decides.
    [InlineData(true, Lmq, Plain, -1)]
    [InlineData(false, Plain, Lmq, -1)]
    public async Task Of_two_files_the_current_one_replaces_the_other(bool enableLmq, string current, string stale, int ageSeconds)
    {
        // The group was reset, so the higher offset is the stale one.
        Write(current, OfApache(10));
        Write(stale, OfApache(20), ageSeconds);

        Assert.Equal(10, await RunAsync(null, enableLmq));

        var replaced = stale.Replace(".bak", "", StringComparison.Ordinal);
        Assert.Equal((10, 10), (OffsetIn(Plain), OffsetIn(Lmq)));
        Assert.Equal((10, 20), (OffsetIn(replaced + ".bak"), OffsetIn(replaced + ".replaced")));
        Assert.Equal(10, await RunAsync(null, !enableLmq));
    }

    [Fact]
    public async Task A_damaged_current_file_does_not_bring_the_stale_one_back()
    {
        Write(Lmq, "{\"offsetTable\":{\"orders@consumers\":{0:1");
        Write(Plain, OfApache(20), ageSeconds: 60);

        Assert.Equal(-1, await RunAsync(null, enableLmq: true));

        Assert.True(_logs.Contains($"config/{Lmq} and its copy are damaged"), _logs.ToString());
    }

    [Fact]
    public async Task Switching_the_setting_on_and_off_loses_nothing_and_Apache_finds_the_offsets_in_both_files()
    {
        Assert.Equal(-1, await RunAsync(null, enableLmq: false, commit: 1));
        Assert.False(File.Exists(PathOf(Lmq)));

        Assert.Equal(1, await RunAsync(null, enableLmq: true, commit: 2));
        Assert.Equal(2, await RunAsync(null, enableLmq: false, commit: 3));

        Assert.Equal((3, 3), (OffsetIn(Plain), OffsetIn(Lmq)));
        Assert.Equal(3, await RunAsync(null, enableLmq: true));
        Assert.False(_logs.Contains("consumer offsets"), _logs.ToString());
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("5.3", false)]
    [InlineData(null, true)]
    [InlineData("5.3", true)]
    public async Task A_store_of_a_released_engine_keeps_its_offsets_and_gets_the_second_file(string? release, bool cameFromApache)
    {
        Write(Plain, "{\"offsetTable\":{\"orders@consumers\":{\"0\":10}}}");
        if (cameFromApache) Write(Lmq, OfApache(3), ageSeconds: 60);

        Assert.Equal(10, await RunAsync(release, enableLmq: true));

        Assert.Equal(10, OffsetIn(Lmq));
        Assert.Equal(10, await RunAsync(release, enableLmq: true, commit: 11));
        Assert.Equal(11, await RunAsync(release, enableLmq: true));
    }

    [Theory]
    [InlineData("4.9", false, Plain)]
    [InlineData("5.3", true, Lmq)]
    public async Task A_release_loses_its_offsets_when_the_setting_changes_and_says_so(string release, bool enableLmq, string file)
    {
        await RunAsync(release, enableLmq, commit: 10);

        Assert.Equal(-1, await RunAsync(release, !enableLmq));

        Assert.True(_logs.Contains($"ignores the consumer offsets in config/{file}"), _logs.ToString());
        Assert.Equal(10, await RunAsync(release, enableLmq));
    }

    [Fact]
    public async Task The_progress_of_Apaches_LMQ_groups_stays_in_the_file()
    {
        Write(Lmq, "{\n\t\"lmqOffsetTable\":{\n\t\t\"%LMQ%a@%LMQ%g\":7\n\t},\n\t\"offsetTable\":{}\n}");

        await RunAsync(null, enableLmq: true, commit: 1);
        await RunAsync(null, enableLmq: false, commit: 2);

        Assert.Equal(
            "{\"lmqOffsetTable\":{\"%LMQ%a@%LMQ%g\":7},\"offsetTable\":{\"orders@consumers\":{\"0\":2}}}", File.ReadAllText(PathOf(Lmq)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_power_failure_at_any_step_keeps_the_offsets(bool enableLmq)
    {
        const string Folder = "/config";
        var isComplete = false;
        for (var step = 1; !isComplete; step++)
        {
            var device = new PowerLossDevice(step);
            await Open(device, enableLmq: false).WriteAsync(Encoding.UTF8.GetBytes(OfApache(10)));
            device.PowerOffAt = device.Operations + step;
            var failure = await Record.ExceptionAsync(async () =>
            {
                var storage = Open(device, enableLmq: true);
                await ReadAsync(storage);
                await storage.WriteAsync(Encoding.UTF8.GetBytes(OfApache(11)));
            });
            isComplete = failure is null;

            Assert.InRange(await ReadAsync(Open(device.PowerCycle(), enableLmq)), isComplete ? 11 : 10, 11);
        }

        OffsetStorage Open(PowerLossDevice device, bool enableLmq) =>
            new(Folder, enableLmq, isImitating: false, device, NullLogger.Instance);

        static async Task<long> ReadAsync(OffsetStorage storage)
        {
            var read = await storage.ReadAsync(static json => ConsumerOffsets.Decode(json), Ct);
            return read.Value![("orders", "consumers")][0];
        }
    }

    private static string OfApache(long offset) => $"{{\n\t\"offsetTable\":{{\n\t\t\"orders@consumers\":{{0:{offset}\n\t\t}}\n\t}}\n}}";

    /// <summary>Starts and stops a broker, and returns the offset with which it started.</summary>
    private async Task<long> RunAsync(string? release, bool enableLmq, long? commit = null)
    {
        await using var broker = await ReleaseBroker.StartAsync(release, _folder, _logs, [$"enableLmq={enableLmq}"]);
        var offset = broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0);
        if (commit is { } next) await broker.CommittedAsync("consumers", "orders", 0, next);
        return offset;
    }

    private string PathOf(string file) => _folder["store/config/" + file];

    private long OffsetIn(string file) => ConsumerOffsets.Decode(File.ReadAllBytes(PathOf(file)))[("orders", "consumers")][0];

    private void Write(string file, string json, int ageSeconds = 0)
    {
        Directory.CreateDirectory(_folder["store/config"]);
        File.WriteAllText(PathOf(file), json);
        File.SetLastWriteTimeUtc(PathOf(file), new DateTime(2025, 1, 1, 0, 0, 0, DateTimeKind.Utc).AddSeconds(-ageSeconds));
    }
}
