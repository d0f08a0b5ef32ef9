using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Long.Tests;

/// <summary><c>doctor</c>, <c>verify</c> and <c>restart</c> on replicas of the engine, which as 5.5 copy no offsets.</summary>
public sealed class UncopiedOffsetTests
{
    [Fact]
    public async Task As_5_5_both_checks_fail_and_a_restart_keeps_the_offset_of_a_stopped_group()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3, BehaveLike = "5.5" }, Ct);
        await EngineReplicationTests.ConsumeAsync(server);
        using var folder = new TemporaryFolder();
        await EngineDeployment.RecordAsync(server, folder);

        foreach (var run in await Task.WhenAll(ToolRun.OfAsync(server, "doctor"), ToolRun.OfAsync("verify", folder.Path)))
        {
            Assert.Equal(1, run.ExitCode);
            Assert.Matches(@"FAIL  replication .* 1 consumer offset \(Billing in Orders\).* a defect of RocketMQ 5\.5\.0", run.Output);
            Assert.Contains("waiting up to", run.Errors, StringComparison.Ordinal);
        }

        using var deployment = new EngineDeployment(FormerFolder.Open(folder.Path), server);
        var options = new RocketMQClientOptions { NameServers = [server.ConnectionString], RequestTimeout = Eventually.Limit };
        var restart = new RollingRestart(deployment, options, new(Eventually.Limit), static _ => { });
        restart.Named.AddRange(server.Brokers.Select(static broker => broker.Name));
        Assert.Equal(3, await restart.RunAsync(Ct));

        var leader = await server.WaitForLeaderAsync(cancellationToken: Ct);
        await using var connection = new RocketMQConnection(options);
        var offsets = await new BrokerQueries(connection, Ct).OffsetsAsync(leader.Address);
        Assert.NotEqual(deployment.Order[^1], leader.Name);
        Assert.Equal(1, offsets[new("Billing", "Orders", 0)]);
    }
}
