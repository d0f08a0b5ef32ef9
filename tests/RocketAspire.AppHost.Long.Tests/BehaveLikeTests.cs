using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class BehaveLikeTests
{
    [Fact]
    public async Task The_default_cluster_of_release_4_gets_ready_without_a_proxy()
    {
        await using var host = AppHostProcess.Start(
            "--behave-like", "4.9", "--port-offset", "auto", "--dashboard", "false", "--console", "false");

        await host.ReadyAsync();
        await host.SaidAsync("no proxy for clients of RocketMQ 5: it needs pop");

        Assert.Equal(2, (await RoundTrip.SendToEachMasterAsync(host.NameServers, "m", TestContext.Current.CancellationToken)).Count);
    }
}
