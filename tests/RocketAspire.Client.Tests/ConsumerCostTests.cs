using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>The requests of starts, stops and outages with many groups, queues and topics.</summary>
public sealed class ConsumerCostTests
{
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_start_of_a_group_neither_registers_nor_rebalances_the_other_groups_of_its_client()
    {
        const int Groups = 40;
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var (broker, consumers) = (cluster["broker-a"], new List<RocketMQConsumer>());
        await using var client = new RocketMQClient(new() { NameServers = [cluster.NameServers], HeartbeatInterval = Never });
        try
        {
            for (var i = 0; i < Groups; i++)
            {
                var options = cluster.Consumer() with { Client = client, Group = $"g{i}", RebalanceInterval = Never };
                consumers.Add(await RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct));
                await consumers[i].WaitUntilAssignedAsync(Ct);
            }

            var heartbeats = broker.Requests.Where(static request => request.Code == RequestCode.HeartBeat)
                .Select(static request => HeartbeatData.Decode(request.Body.Span));
            Assert.InRange(heartbeats.Sum(static heartbeat => heartbeat.Consumers.Count), Groups, 4 * Groups);
            Assert.InRange(broker.Count(RequestCode.GetConsumerListByGroup), Groups, 6 * Groups);
            Assert.All(Enumerable.Range(0, Groups), i => Assert.Equal([client.ClientId], broker.Content.Members($"g{i}")));
        }
        finally
        {
            foreach (var consumer in consumers) await consumer.DisposeAsync();
        }
    }
}
