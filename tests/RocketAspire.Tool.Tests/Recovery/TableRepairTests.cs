using System.Buffers.Binary;
using RocketAspire.Client;
using RocketAspire.Production.Recovery.Masters;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests.Recovery;

public sealed class TableRepairTests : IDisposable
{
    private readonly LocalStores _stores = new();

    public void Dispose() => _stores.Dispose();

    [Fact]
    public async Task Tables_that_are_ahead_of_the_log_or_behind_it_fit_it_afterwards()
    {
        var target = _stores.Open("master");
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("Orders", queues: 1, cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = server.ConnectionString, Group = "shop" }, Ct);
        await producer.SendAsync(new RocketMQMessage("Orders", new byte[1]) { DelayLevel = 18 }, Ct);
        for (var number = 0; number < 3; number++) await producer.SendAsync(new RocketMQMessage("Orders", new byte[1]), Ct);
        await server.WaitForMessagesAsync("Orders", 3, cancellationToken: Ct);
        await using var connection = RocketMQConnection.Create(server.ConnectionString);
        var address = (await new RocketMQAdmin(connection).GetClusterInfoAsync(Ct)).BrokerAddrTable.Values.Single().MasterAddress!;
        var log = await SurvivingLog.ReadAsync(connection, address, Ct);
        await target.RunAsync("begin");
        _stores.Write("master/config/consumerOffset.json", Offsets(ahead: 25, half: 4));
        _stores.Write("master/config/lmqConsumerOffset.json.bak", """{"lmqOffsetTable":{"%LMQ%a@Chat":7}}""");
        _stores.Write("master/config/delayOffset.json", """{"offsetTable":{18:1}}""");
        _stores.Write("master/config/timercheck", "FAR-AWAYrest");
        _stores.Write("master/config/topics.json", """{"dataVersion":{"counter":9},"topicConfigTable":{"Old":{"topicName":"Old"}}}""");
        foreach (var queue in (string[])["Old/0", "Orders/2", "SCHEDULE_TOPIC_XXXX/17"])
            _stores.Write($"master/consumequeue/{queue}/0", "");

        var repair = new TableRepair(target, log, static _ => { });
        await repair.RunAsync((await target.InspectAsync()).Queues);

        Assert.Equal([new(new("Ahead", "Orders", 0), 3), new(new("Chat", "%LMQ%a", 0), 0)], repair.Lowered.ToList());
        Assert.Contains("consumerOffset.json=" + Offsets(ahead: 3, half: 0), _stores.Files("master/config"));
        Assert.Equal(0, DelayOffsets.Decode(Read("delayOffset.json"))[18]);
        var deliveredUntil = DateTimeOffset.FromUnixTimeMilliseconds(BinaryPrimitives.ReadInt64BigEndian(Read("timercheck")));
        Assert.InRange(log.LastStoredAt!.Value - deliveredUntil, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        var topics = TopicConfigAndVersion.Decode(Read("topics.json"));
        Assert.Equal(["Old", "Orders"], topics.TopicConfigTable.Keys.Order());
        Assert.Equal((3, 10), (topics.TopicConfigTable["Orders"].ReadQueueNums, topics.DataVersion.Counter));
    }

    [Fact]
    public async Task A_queue_that_has_ended_long_before_the_log_is_not_rewound_on_RocketMQ_4()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = "4.9" }, Ct);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = server.ConnectionString, Group = "shop" }, Ct);
        foreach (var topic in (string[])["Early", "Late"])
        {
            server.Advance(TimeSpan.FromMinutes(1));
            await server.CreateTopicAsync(topic, queues: 1, cancellationToken: Ct);
            await producer.SendAsync(new RocketMQMessage(topic, new byte[1]), Ct);
            await server.WaitForMessagesAsync(topic, 1, cancellationToken: Ct);
        }

        await using var connection = RocketMQConnection.Create(server.ConnectionString);
        var address = (await new RocketMQAdmin(connection).GetClusterInfoAsync(Ct)).BrokerAddrTable.Values.Single().MasterAddress!;
        var log = await SurvivingLog.ReadAsync(connection, address, Ct);

        Assert.Equal(1, await log.OffsetAsync("Early", 0, TimeSpan.FromSeconds(30)));
        Assert.Equal(0, await log.OffsetAsync("Late", 0, TimeSpan.FromSeconds(30)));
    }

    private static string Offsets(int ahead, int half) => $$"""
        { "offsetTable":{ "Orders@Ahead":{1:0,0:{{ahead}}
          }, "Orders@Behind":{"0":2}, "Orders@New":{}, "RMQ_SYS_TRANS_HALF_TOPIC@CID_RMQ_SYS_TRANS":{0:{{half}} } }, "other":25 }
        """;

    private byte[] Read(string table) => File.ReadAllBytes(_stores["master/config/" + table]);
}
