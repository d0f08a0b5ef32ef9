using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class FailoverTests
{
    [Fact]
    public async Task Sends_go_on_over_another_master_and_handles_of_the_dead_one_are_refused()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        using var caller = new Caller(cluster.Proxy);
        var topic = await cluster.TopicAsync(queues: 2);
        var group = await cluster.GroupAsync();
        for (var i = 0; i < 8; i++) await caller.SentAsync(Caller.Text(topic, $"before {i}"));
        var got = await caller.ReceivedAsync(topic, group, 8);
        var ofA = got.First(static m => m.SystemProperties.ReceiptHandle.Split(' ')[5] == "broker-a").SystemProperties;

        await cluster.StopBrokerAsync("broker-a");
        for (var i = 0; i < 8; i++) await caller.SentAsync(Caller.Text(topic, $"after {i}"));
        var ack = new AckMessageResponse();
        await Eventually.TrueAsync("the proxy to see that the master is gone", async () =>
        {
            ack = await caller.AckAsync(topic, group, (ofA.MessageId, ofA.ReceiptHandle));
            return ack.Status.Code == Code.InvalidReceiptHandle;
        });
        Assert.Equal("cannot find broker broker-a", ack.Entries[0].Status.Message);

        await cluster.StartBrokerAsync("broker-a");
        var seen = (await caller.ReceivedAsync(topic, group, 8))
            .Select(static m => m.Body.ToStringUtf8())
            .Where(static body => body.StartsWith("after", StringComparison.Ordinal))
            .Distinct();
        Assert.Equal(8, seen.Count());
    }

    [Fact]
    public async Task A_send_waits_for_its_only_master_as_long_as_the_client_does()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 1);
        using var caller = new Caller(cluster.Proxy);
        var topic = await cluster.TopicAsync("FIFO");
        await caller.SentAsync(Caller.Text(topic, "one", static system => system.MessageGroup = "g"));
        await cluster.StopBrokerAsync("broker-a");
        var sending = caller.SentAsync(Caller.Text(topic, "two", static system => system.MessageGroup = "g"));
        await cluster.StartBrokerAsync("broker-a");
        Assert.Equal(1, Assert.Single(await sending).Offset);
    }

    [Fact]
    public async Task Without_any_broker_the_answer_is_a_status()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 1);
        await using var proxy = await cluster.StartProxyAsync(static options => options with { SendTimeout = TimeSpan.FromSeconds(1) });
        using var caller = new Caller(proxy);
        var topic = await cluster.TopicAsync();
        // On a busy machine, this send too can exceed the short timeout.
        await Eventually.TrueAsync("a first send", async () => (await caller.SendAsync(Caller.Text(topic, "one"))).Status.Code == Code.Ok);
        await cluster.StopBrokerAsync("broker-a");
        // Without a deadline, the proxy's own timeout ends the call, and gRPC doesn't replace a late answer.
        var request = new SendMessageRequest { Messages = { Caller.Text(topic, "two") } };
        var status = (await caller.Service.SendMessageAsync(request, caller.Options().WithDeadline(DateTime.MaxValue))).Status;
        Assert.True(status.Code is Code.InternalServerError or Code.TopicNotFound or Code.Forbidden, status.ToString());
    }

    [Fact]
    public async Task A_proxy_that_stops_ends_waiting_calls_as_unavailable()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 1);
        var (topic, group) = (await cluster.TopicAsync(), await cluster.GroupAsync());
        using (var caller = new Caller(cluster.Proxy)) await caller.SentAsync(Caller.Text(topic, "one"));
        var leaving = await cluster.StartProxyAsync();
        using var waiting = new Caller(leaving);
        Assert.Single(await waiting.ReceivedAsync(topic, group, 1));
        var poll = waiting.ReceiveAsync(
            Caller.Receive(topic, group, static request => request.LongPollingTimeout = Duration.FromTimeSpan(TimeSpan.FromSeconds(15)))
        );
        await Eventually.TrueAsync("the broker to hold the question", async () => await cluster.WaitingAsync(topic, group) == 1);
        await leaving.DisposeAsync();
        Assert.Equal(StatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => poll)).StatusCode);
    }
}
