using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class ProxyTests
{
    [Fact]
    public async Task A_remoting_port_that_is_taken_moves_and_its_routes_name_the_new_port()
    {
        var limit = Limited(TimeSpan.FromMinutes(2));
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", "single", "--port-offset", "auto", "--console", "false"],
            limit
        );
        var cluster = builder.Resources.OfType<RocketMQClusterResource>().Single();
        builder.CreateResourceBuilder(cluster).WithProxyRemoting(((IPEndPoint)holder.LocalEndpoint).Port);
        await using var app = await builder.StartAsync(limit);
        await app.ResourceNotifications.WaitForResourceAsync("rocketmq-proxy", KnownResourceStates.Running, limit);
        var address = (await cluster.GetConnectionProperty("ProxyRemotingEndpoint").GetValueAsync(limit))!;
        Assert.NotEqual(holder.LocalEndpoint.ToString(), address);

        await using var connection = RocketMQConnection.Create(address);
        string? master = null;
        await Eventually.TrueAsync("the proxy to listen", async () =>
        {
            try
            {
                master = (await new RouteCache(connection).GetAsync("TBW102", limit))?.BrokerDatas[0].MasterAddress;
                return true;
            }
            catch (RocketMQNameServersUnavailableException)
            {
                // Its process runs, and doesn't listen yet.
                return false;
            }
        });
        Assert.Equal(address, master);
    }
}
