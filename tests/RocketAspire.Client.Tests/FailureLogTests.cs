using System.Net;
using System.Net.Sockets;
using RocketAspire.Client.Common;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class FailureLogTests
{
    [Fact]
    public async Task Each_outage_of_a_cluster_logs_one_warning_and_its_end()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var (topic, relay) = (await cluster.TopicAsync(), cluster.StartRelay());
        using var logs = new CollectedLogs();
        var options = cluster.Consumer(topic) with { NameServers = relay.NameServers, Orderly = true, LoggerFactory = logs };
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        await consumer.WaitUntilAssignedAsync(Ct);

        for (var outage = 0; outage < 2; outage++)
        {
            logs.Clear();
            relay.Refuse();
            await Eventually.TrueAsync("the warning", () => logs.Warnings.Count > 0);
            relay.Restore();
            await Eventually.TrueAsync("the end", () => logs.Contains("has ended"));
            Assert.Single(logs.Warnings);
        }
    }

    [Fact]
    public async Task An_HTTP_port_is_named_by_the_exception_and_its_connection_logs_no_warning()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var logs = new CollectedLogs();
        await using var client = new RemotingClient(new(), loggerFactory: logs);
        var call = client.InvokeAsync($"{server.LocalEndpoint}", RemotingCommand.CreateRequest(1), Eventually.Limit, Ct).AsTask();

        using var peer = await server.AcceptSocketAsync(Ct);
        await peer.ReceiveAsync(new byte[1024], Ct);
        await peer.SendAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray(), Ct);

        Assert.Contains("HTTP, not", (await Assert.ThrowsAsync<RemotingSendException>(() => call)).Message, StringComparison.Ordinal);
        Assert.Empty(logs.Warnings);
    }

    [Fact]
    public void A_short_failure_is_not_reported_and_an_outage_hides_neither_a_refusal_nor_a_later_failure()
    {
        using var logs = new CollectedLogs();
        var time = new ManualTimeProvider();
        var failures = new FailureLog(time, logs);
        Fail("short", seconds: 1);
        failures.Ended("short");
        Fail("first", seconds: 5);
        Fail("same outage", seconds: 60);
        for (var i = 0; i < 3; i++) failures.Failed("refused", new RocketMQResponseException("a", 11, ResponseCode.NoPermission, "no"));
        Fail("later", seconds: 5);

        Assert.Equal(["first", "refused", "later"], logs.Warnings.Select(static line => line.Split(' ')[4]));
        failures.Ended("first");
        Assert.False(logs.Contains("has ended"));
        failures.Ended("same outage");
        Assert.True(logs.Contains("The failure at first has ended after 70 s"));

        void Fail(string work, int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                failures.Failed(work, "no answer");
                time.Advance(TimeSpan.FromSeconds(1));
            }
        }
    }

    [Fact]
    public void Timeouts_count_only_while_heartbeats_pass_and_end_with_the_outage_of_their_broker()
    {
        using var logs = new CollectedLogs();
        var time = new ManualTimeProvider();
        var (failures, timeout) = (new FailureLog(time, logs), new RemotingTimeoutException("a", 11, TimeSpan.FromSeconds(3)));
        TimeOut("first");
        failures.Ended(FailureLog.Reaching("a"));
        Assert.NotNull(failures.LastingReason("first"));

        failures.Failed(FailureLog.Reaching("a"), timeout);
        TimeOut("second");
        Assert.Null(failures.LastingReason("second"));
        failures.Ended(FailureLog.Reaching("a"));
        Assert.True(logs.Contains("The failure at first has ended"));

        void TimeOut(string work)
        {
            failures.RequestFailed(work, timeout);
            time.Advance(TimeSpan.FromSeconds(3));
            failures.RequestFailed(work, timeout);
        }
    }

    [Fact]
    public async Task Failed_sends_end_with_a_success_or_after_a_time_without_sends()
    {
        var time = new ManualTimeProvider();
        await using var client = new RocketMQClient(new() { NameServers = ["127.0.0.1:1"], Time = time });
        var (sends, busy) = (new SendFailures(client, "api"), new RocketMQResponseException("a", 310, ResponseCode.SystemBusy, "busy"));
        MessageQueue[] queues = [new("Orders", "broker-a", 0), new("Refunds", "broker-a", 0)];
        for (var i = 0; i < 2; i++)
        {
            time.Advance(TimeSpan.FromSeconds(3));
            foreach (var queue in queues) sends.Failed(queue, busy);
        }

        Assert.Equal([true, true], queues.Select(Fails));
        sends.Succeeded(queues[0]);
        Assert.Equal([false, true], queues.Select(Fails));
        await Eventually.TrueAsync("the end", () =>
        {
            time.Advance(TimeSpan.FromSeconds(5));
            return !Fails(queues[1]);
        });

        bool Fails(MessageQueue queue) => client.FailureLog.LastingReason(FailureLog.Sending(queue.Topic, queue.BrokerName)) is not null;
    }

    [Fact]
    public async Task A_broker_that_leaves_the_routes_is_reported_once_and_so_is_its_return()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        using var logs = new CollectedLogs();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { LoggerFactory = logs }, Ct);
        for (var i = 0; i < 2; i++) await producer.GetQueuesAsync(await cluster.TopicAsync(), Ct);

        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the warning", () => logs.Warnings.Count > 0);
        await cluster.StartBrokerAsync("broker-b");
        await Eventually.TrueAsync("the end", () => logs.Contains("has ended"));
        Assert.Single(logs.Warnings);
    }
}
