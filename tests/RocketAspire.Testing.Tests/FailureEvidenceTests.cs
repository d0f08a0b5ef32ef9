using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

public sealed class FailureEvidenceTests
{
    [Fact]
    public async Task A_private_folder_stays_after_a_failed_invariant_and_the_log_names_it()
    {
        using var logs = new CollectedLogs();
        var server = await RocketMQTestServer.StartAsync(new() { LoggerFactory = logs }, Ct);
        var folder = server.Folder;

        await using (server) server.Brokers[0].Node!.Store.Invariants.Break("a reason");

        Assert.Contains("a reason", File.ReadAllText(Path.Combine(folder, "failure.txt")), StringComparison.Ordinal);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(folder, "broker-a", "commitlog")));
        Assert.True(logs.Contains($"The temporary folder {folder} stays"));
        Directory.Delete(folder, recursive: true);
    }
}
