using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary>The test of the page on failover, as it stands there.</summary>
[Trait("Run", "Long")]
public sealed class FailoverSnippets
{
    [Fact]
    public async Task No_acknowledged_order_is_lost_when_the_leader_dies()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var ct = limit.Token;
        await using var builder = await DistributedApplicationTestingBuilder
            .CreateAsync<Projects.RocketAspire_AppHost>(["--topology", "dledger", "--temporary-data=true"], ct);
        await using var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        var rocketmq = app.GetRocketMQ("rocketmq");
        var leader = await rocketmq.GetLeaderAsync("broker-a", ct);
        var nameServers = (await app.GetConnectionStringAsync("rocketmq", ct))!;

        var missing = new ConcurrentDictionary<string, bool>();
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = nameServers, Group = "shop" }, ct);
        for (var number = 1; number <= 100; number++)
        {
            if (number == 50)
            {
                await leader.KillAsync(ct);
                await rocketmq.WaitForLeaderAsync("broker-a", otherThan: leader, ct);
            }

            var sent = await producer.SendAsync(new RocketMQMessage("Orders", Encoding.UTF8.GetBytes($"order {number}")), ct);
            Assert.True(sent.IsAcknowledged);
            missing[sent.MessageId] = true;
        }

        var options = new RocketMQConsumerOptions
        {
            NameServers = nameServers,
            Group = "audit",
            Subscriptions = [TopicSubscription.Tags("Orders")],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, token) =>
        {
            missing.TryRemove(message.MessageId, out _);
            return ValueTask.FromResult(ConsumeResult.Success);
        }, ct);
        for (var waited = 0; !missing.IsEmpty && waited < 600; waited++) await Task.Delay(100, ct);
        Assert.Empty(missing);
    }
}
