using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The proxy that comes with the cluster, asked over gRPC by hand.</summary>
public sealed class ProxyTests
{
    [Fact]
    public async Task A_cluster_has_a_proxy_that_tells_clients_of_5_where_they_came()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", "single", "--port-offset", "auto"],
            limit.Token
        );
        var place = builder.Resources.OfType<RocketMQClusterResource>().Single().Topology!.Proxy!;
        await using var app = await builder.BuildAsync(limit.Token);
        await app.StartAsync(limit.Token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", limit.Token);
        await app.ResourceNotifications.WaitForResourceAsync("rocketmq-proxy", KnownResourceStates.Running, limit.Token);

        var answer = "";
        using var client = new HttpClient
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        await Eventually.TrueAsync("the proxy to listen", async () =>
        {
            try
            {
                answer = await QueryRouteAsync(client, place.Address, "NotThereYet", limit.Token);
                return answer.Length > 0;
            }
            catch (HttpRequestException)
            {
                // Its process runs, and doesn't listen yet.
                return false;
            }
        });

        Assert.Contains("OK", answer, StringComparison.Ordinal);
        Assert.Contains("broker-a", answer, StringComparison.Ordinal);
        Assert.Contains(place.Host, answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_remoting_port_that_is_taken_moves_and_its_routes_name_the_new_port()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", "single", "--port-offset", "auto", "--console", "false"],
            limit.Token
        );
        var cluster = builder.Resources.OfType<RocketMQClusterResource>().Single();
        builder.CreateResourceBuilder(cluster).WithProxyRemoting(((IPEndPoint)holder.LocalEndpoint).Port);
        await using var app = await builder.BuildAsync(limit.Token);
        await app.StartAsync(limit.Token);
        await app.ResourceNotifications.WaitForResourceAsync("rocketmq-proxy", KnownResourceStates.Running, limit.Token);
        var address = (await cluster.GetConnectionProperty("ProxyRemotingEndpoint").GetValueAsync(limit.Token))!;
        Assert.NotEqual(holder.LocalEndpoint.ToString(), address);

        await using var connection = RocketMQConnection.Create(address);
        string? master = null;
        await Eventually.TrueAsync("the proxy to listen", async () =>
        {
            try
            {
                master = (await new RouteCache(connection).GetAsync("TBW102", limit.Token))?.BrokerDatas[0].MasterAddress;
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

    /// <summary>
    /// QueryRouteRequest { topic = 1: Resource { name = 2 } }, behind gRPC's five bytes; the answer's strings are read as they stand in it.
    /// </summary>
    private static async Task<string> QueryRouteAsync(HttpClient client, string address, string topic, CancellationToken ct)
    {
        var name = Encoding.UTF8.GetBytes(topic);
        byte[] message = [0x0A, (byte)(name.Length + 2), 0x12, (byte)name.Length, .. name];
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{address}/apache.rocketmq.v2.MessagingService/QueryRoute")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)message.Length, .. message]),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        request.Headers.Add("x-mq-client-id", "by-hand");
        using var response = await client.SendAsync(request, ct);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(ct));
    }
}
