using RocketAspire.Testing;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>The walk of <see cref="CatalogueTests"/> on releases that lack features.</summary>
public sealed class ReleaseCatalogueTests
{
    [Theory]
    [InlineData("4.9")]
    [InlineData("5.3")]
    public async Task Each_operation_reports_what_is_in_force(string release)
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { Masters = 2, BehaveLike = release }, Ct);
        await CatalogueTests.WalkAsync(server.ConnectionString, null);
    }

    /// <summary>Needs a new cluster of Apache with the masters broker-a and broker-b. The test changes it, settings included.</summary>
    [Fact(Explicit = true)]
    public Task Each_operation_reports_what_is_in_force_on_another_cluster()
    {
        var nameServers = Environment.GetEnvironmentVariable("ROCKETMQ_THROWAWAY_NAMESRV");
        Assert.SkipWhen(nameServers is null, "ROCKETMQ_THROWAWAY_NAMESRV names no cluster");
        return CatalogueTests.WalkAsync(nameServers, null, isApache: true);
    }
}
