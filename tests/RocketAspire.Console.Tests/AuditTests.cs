using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Audit;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The audit log as a file.</summary>
public sealed class AuditTests : TemporaryFolderCase
{
    [Fact]
    public async Task Several_consoles_write_to_the_same_file()
    {
        AuditLog[] logs = [Open(Folder), Open(Folder), Open(Folder), Open(Folder)];

        await Task.WhenAll(logs.Select((log, i) => Task.Run(() =>
        {
            for (var n = 0; n < 50; n++) log.Add($"user-{i}", "a", new Change("Topic saved", $"t-{n}"));
        })));

        var all = Open(Folder).Entries;
        Assert.Equal(200, all.Select(static entry => (entry.User, entry.Subject)).Distinct().Count());
    }

    [Fact]
    public void An_entry_that_cannot_be_written_is_reported_and_written_later()
    {
        File.WriteAllText(Folder["data"], "in the way");
        using var log = Open(Folder);

        log.Add("ann", "a", new Change("Topic saved", "first"));
        Assert.NotNull(log.Problem);
        File.Delete(Folder["data"]);
        log.Add("ann", "a", new Change("Topic saved", "second"));

        Assert.Null(log.Problem);
        Assert.Equal(["second", "first"], Open(Folder).Entries.Select(static entry => entry.Subject));
    }

    [Fact]
    public void An_entry_is_written_during_a_download()
    {
        using var log = Open(Folder);
        log.Add("ann", "a", new Change("Topic saved", "first"));
        using var download = new FileStream(log.Files()[0], FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

        log.Add("ann", "a", new Change("Topic saved", "second"));

        Assert.Null(log.Problem);
        Assert.Equal(2, Open(Folder).Entries.Count);
    }

    [Fact]
    public async Task An_entry_has_the_old_and_the_new_value_of_a_setting_and_no_secret()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("metricsGrpcExporterHeader=key:old", "broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var stale = console.Brokers.Set("broker-a", cluster.Address(), "fileReservedTime", opened: "1", "100");

        Assert.Contains("Someone has changed", await stale.StopAsync(), StringComparison.Ordinal);
        await stale.SaveAsync();
        await console.Brokers.Set("broker-a", cluster.Address(), "metricsGrpcExporterHeader", "", "key:hush").ConfirmAsync();

        Assert.Equal(["metricsGrpcExporterHeader=******", "fileReservedTime=100"], console.Audit.Entries.Select(static one => one.After));
    }

    private static AuditLog Open(TemporaryFolder folder) =>
        new(new() { NameServers = ["127.0.0.1:1"], DataFolder = folder["data"] }, TimeProvider.System, NullLogger<AuditLog>.Instance);
}
