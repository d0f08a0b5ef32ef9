using static RocketAspire.Containers.Long.Tests.Publishing.PublishedShop;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>The published scripts, each host in a network namespace. With <c>ROCKETMQ_HOME</c> they run Apache RocketMQ.</summary>
public sealed class HostsRunTests
{
    [Theory]
    [InlineData("dledger", 3)]
    [InlineData("controller", 3, Explicit = true)]
    public async Task Services_send_and_receive_on_declared_topics_while_a_host_is_lost(string topology, int count)
    {
        Assert.SkipWhen(topology == "controller" && TestHosts.Apache is null, "the published controller is Apache's: set ROCKETMQ_HOME");
        await using var hosts = new TestHosts();
        await hosts.AddAsync(count);
        string[] release = TestHosts.Release is { } known ? ["--image-tag", known] : [];
        Publish(hosts.Output, ["--publish", "hosts", "--topology", topology, "--hosts", string.Join(',', hosts.Addresses), .. release]);
        await hosts.InstallAsync();
        await Task.WhenAll(hosts.Addresses.Select(host => hosts.OnAsync(host, "sh start.sh")));
        // The second run finds each topic, group and user.
        for (var run = 0; run < 2; run++) await hosts.OnAsync(hosts.Addresses[0], "sh setup.sh");
        var nameServers = hosts.Addresses.Where(host => Directory.GetFiles($"{hosts.Output}/{host}/conf", "namesrv-*").Length > 0);

        await AssertSurvivesAsync(string.Join(';', nameServers.Select(static host => host + ":9876")), async host =>
        {
            await hosts.LosePowerAsync(host);
            return async () =>
            {
                await hosts.RestorePowerAsync(host);
                await hosts.OnAsync(host, "sh start.sh");
            };
        });

        var (code, report) = await ToolAsync("restart", hosts.Output, [.. hosts.RestartOptions, "--route-poll", "0"]);
        Assert.True(code == 0, report);
        (code, report) = await ToolAsync("verify", hosts.Output, hosts.RestartOptions);
        Assert.True(code == 0, report);
    }
}
