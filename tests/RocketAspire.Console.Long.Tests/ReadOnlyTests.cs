using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

public sealed class ReadOnlyTests
{
    [Fact]
    public async Task A_read_only_console_offers_no_change()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--read-only", "true");

        foreach (
            var (path, hidden) in ((string, string)[])
                [
                    ("/topics", "Create topic"),
                    ("/topics/orders", ">Delete<"),
                    ("/consumers", "Create group"),
                    ("/consumers/billing", ">Delete<"),
                    ("/ops", "Test and add"),
                ]
        )
        {
            var page = await console.Http.GetStringAsync(path, Ct);
            Assert.Contains("read-only", page, StringComparison.Ordinal);
            Assert.DoesNotContain(hidden, page, StringComparison.Ordinal);
        }
    }
}
