using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class SampleTests
{
    private static readonly string[] Services = ["order-api", "order-worker", "order-notifier"];

    // Over a dozen programs start. On a slow machine they need a minute of processor time, and other tests share its two cores.
    private static readonly TimeSpan ServicesStart = TimeSpan.FromMinutes(3);

    // Three services compile their queries one after the other, and the notice has a delay of 5 s. A busy machine needs over 20 s.
    private static readonly TimeSpan FirstOrder = TimeSpan.FromSeconds(60);

    // Each summary makes all three services open their databases and count.
    private static readonly TimeSpan SummaryPause = TimeSpan.FromMilliseconds(500);

    [Fact]
    public async Task Its_services_are_told_with_their_addresses_and_stop_with_the_cluster()
    {
        var stamp = Path.Combine(Path.GetDirectoryName(Checkout.Program("samples/OrderApi"))!, "built.stamp");
        var built = File.GetLastWriteTimeUtc(stamp);
        await using var host = AppHostProcess.Start("--sample", "--topology", "single", "--port-offset", "auto", "--Orders:PerSecond=1");
        await host.ReadyAsync();
        await Task.WhenAll(Services.Select(service => host.SaidAsync($"{service} is ready: http://", ServicesStart)));
        // Aspire must not build the services: three builds at once are slow, and they write the same references.
        if (!host.Output.Contains("building order-api", StringComparison.Ordinal)) Assert.Equal(built, File.GetLastWriteTimeUtc(stamp));
        var store = host.Store;
        var line = host.Output.Split(Environment.NewLine).Single(l => l.StartsWith("order-api is ready: ", StringComparison.Ordinal));
        var address = new Uri(line["order-api is ready: ".Length..]);
        using (var api = new HttpClient { BaseAddress = address })
        {
            var answer = await api.PostAsJsonAsync(
                "/orders",
                new { customer = "ada", item = "lamp" },
                TestContext.Current.CancellationToken
            );
            Assert.Equal(System.Net.HttpStatusCode.Created, answer.StatusCode);
            await FirstNoticeAsync(api, TestContext.Current.CancellationToken);
            Assert.Equal(
                System.Net.HttpStatusCode.BadRequest,
                (
                    await api.PostAsJsonAsync("/orders", new { customer = "a b", item = "lamp" }, TestContext.Current.CancellationToken)
                ).StatusCode
            );
        }

        await using (var connection = RocketMQConnection.Create(host.NameServers))
        {
            var topics = new RocketMQAdmin(connection).Topics;
            await Eventually.TrueAsync("the services to record traces", async () =>
                (await topics.GetStatusAsync(TopicNames.TraceTopic)).Any(static queue => queue.Value.MaxOffset > 0)
            );
        }

        Assert.Equal(0, await host.InterruptAsync());
        Assert.DoesNotContain(" ended: ", host.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(store));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await Assert.ThrowsAsync<SocketException>(() =>
            socket.ConnectAsync(address.Host, address.Port, TestContext.Current.CancellationToken).AsTask()
        );
    }

    /// <summary>The counters in the failure show which service holds the orders up.</summary>
    private static async Task FirstNoticeAsync(HttpClient api, CancellationToken ct)
    {
        var summary = default(JsonElement);
        try
        {
            await Eventually.TrueAsync("an order to pass all three services", async () =>
            {
                await Task.Delay(SummaryPause, ct);
                summary = await api.GetFromJsonAsync<JsonElement>("/summary", ct);
                return summary.GetProperty("notified") is { ValueKind: JsonValueKind.Number } count && count.GetInt64() > 0;
            }, FirstOrder);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message}; the last summary was {summary}", e);
        }
    }
}
