using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Tests;

/// <summary>The AppHost with <c>--behave-like</c>.</summary>
[Trait("Run", "Long")]
public sealed class BehaveLikeTests
{
    [Theory]
    [InlineData("4.9", "no proxy for clients of RocketMQ 5: it needs pop", Traits = ["Run", "Full"])]
    [InlineData("5.3", "proxy for clients of RocketMQ 5: 127.0.0.1:")]
    public async Task The_default_cluster_gets_ready_and_has_a_proxy_where_the_release_has_one(string release, string proxy)
    {
        await using var host = AppHostProcess.Start(
            "--behave-like", release, "--port-offset", "auto", "--dashboard", "false", "--console", "false");

        await host.ReadyAsync();
        await host.SaidAsync(proxy);

        Assert.Equal(2, (await RoundTrip.SendToEachMasterAsync(host.NameServers, "m", TestContext.Current.CancellationToken)).Count);
    }
}
