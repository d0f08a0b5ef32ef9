using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;
using static RocketAspire.Tool.Tests.Recovery.StubHosts;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>The settings for which <c>recover</c> refuses to rebuild a lost slave.</summary>
public sealed class StoreRulesTests
{
    [Theory]
    [InlineData("5.5.0", "V5_5_0", null, "first publish with this version into the same folder")]
    [InlineData(null, "V5_4_0", null, "first publish with this version into the same folder")]
    [InlineData("5.3.3", "V5_5_0", null, "first publish with this version for RocketMQ 5.5.0, which broker-a runs,")]
    [InlineData("5.5.0", "V5_3_3", "0", "first remove your own value or raise it to at least 12")]
    [InlineData("5.5.0", "V5_5_0", "11", "first remove your own value or raise it to at least 12")]
    public async Task A_slave_that_would_read_only_its_last_files_is_not_built(string? pinned, string running, string? files, string step)
    {
        await using var hosts = await LoseSlaveAsync(pinned, running, ProductionSettings.RecoveredFiles, files);

        Assert.Contains(step, await hosts.RefusalAsync(Slave));
    }

    [Theory]
    [InlineData("5.5.0", "V5_5_0", "100000")]
    [InlineData("5.3.3", "V5_3_3", null)]
    [InlineData(null, "V4_9_8", null)]
    public async Task A_slave_that_reads_its_whole_log_is_built(string? pinned, string running, string? files)
    {
        await using var hosts = await LoseSlaveAsync(pinned, running, ProductionSettings.RecoveredFiles, files);

        Assert.Equal(Slave, Assert.Single((await hosts.PlanAsync([Slave])).Rebuilds).Target.Name);
    }

    [Theory]
    [InlineData("storeType", "default;defaultRocksDB")]
    [InlineData("configManagerVersion", "v2")]
    [InlineData("timerRocksDBEnable", "true")]
    public async Task A_store_in_RocksDB_is_refused(string key, string value)
    {
        await using var hosts = await LoseSlaveAsync("5.5.0", "V5_5_0", key, value);

        Assert.StartsWith($"broker-a keeps data in RocksDB ({key}={value})", await hosts.RefusalAsync(Slave));
    }

    /// <param name="value">Null removes the key from each broker.</param>
    private static async Task<StubHosts> LoseSlaveAsync(string? pinned, string running, string key, string? value)
    {
        var hosts = await StartAsync(
            record => record with { Release = pinned is null ? null : record.Release, Nodes = [.. record.Nodes.Select(Change)] },
            pinned ?? "5.5.0");
        hosts.Nodes.Release = running;
        hosts.WriteStore(Master, 'a', LogEnd);
        hosts.Silence(Slave);
        return hosts;

        RecordedNode Change(RecordedNode node)
        {
            var settings = node.Settings.Lines.Where(line => line.Key != key).ToDictionary(line => line.Key, line => line.Value);
            if (value is not null && !node.IsNameServer) settings[key] = value;
            return node with { Settings = PropertiesFile.From(settings) };
        }
    }
}
