using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.Journeys.Tests;

/// <summary>A cluster under an AppHost, with a producer that keeps sending and a group of two consumers.</summary>
internal sealed class LoadedCluster(RunningApplication app, ClientLoad load, ClientGroup group) : IAsyncDisposable
{
    public RunningApplication App => app;

    public RocketMQClusterHandle RocketMQ => app.RocketMQ;

    public ClientLoad Load => load;

    public static async Task<LoadedCluster> StartAsync(Action<IResourceBuilder<RocketMQClusterResource>> compose, params string[] args)
    {
        var app = await RunningApplication.StartAsync(cluster =>
        {
            cluster.AddTopic("load", "Load").WithQueues(2);
            compose(cluster);
        }, args);
        try
        {
            app.RocketMQ.WaitTimeout = Pace.Limit;
            await app.RocketMQ.WaitUntilHealthyAsync(Ct);
            var load = await ClientLoad.StartAsync(await app.ConnectionStringAsync("rocketmq"), "Load");
            return new(app, load, await ClientGroup.StartAsync(load, "shared", members: 2));
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    public async Task RecoversAsync()
    {
        await RocketMQ.WaitUntilHealthyAsync(Ct);
        await load.GoesOnAsync();
    }

    /// <summary>Ends the load. The running group and a new one must get each acknowledged message.</summary>
    public async Task NothingIsLostAsync()
    {
        await load.StopAsync();
        await group.GetsAllAsync();
        await using var last = await ClientGroup.StartAsync(load, "last");
        await last.GetsAllAsync();
    }

    public async Task EachReplicaHasItsLeadersLogAsync()
    {
        await using var connection = RocketMQConnection.Create(load.NameServers);
        await new RocketMQAdmin(connection).AssertLogsAgreeAsync(RocketMQ.Resource.Topology!, RocketMQ.Resource.DataPath, Ct);
    }

    public async ValueTask DisposeAsync()
    {
        await group.DisposeAsync();
        await load.DisposeAsync();
        await app.DisposeAsync();
    }
}
