using System.Text.Json;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Payloads.FieldPayloads;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>The warning about lost fields reaches the log of the application that sends or reads the payload.</summary>
public sealed class PayloadWarningTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_producers_of_an_application_warn_once_for_each_type()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1);
        var early = RocketMQMessage.Of(topic, new Computed()) with { Tag = "made-without-a-producer" };
        using var logs = new CollectedLogs();
        await using var first = await RocketMQProducer.StartAsync(cluster.Producer() with { LoggerFactory = logs }, Ct);
        await using var second = await RocketMQProducer.StartAsync(cluster.Producer() with { LoggerFactory = logs }, Ct);

        await first.SendAsync(topic, new Mixed(), Ct);
        await second.SendAsync(topic, new Holder<Mixed>(new Mixed()), Ct);
        await first.SendAsync(early, Ct);
        await first.SendBatchAsync([early, first.CreateMessage(topic, new PartlyIncluded())], Ct);
        await first.SendAsync(new RocketMQMessage(topic, first.Serializer.Serialize(new Clashing())), Ct);
        await first.SendAsync(topic, (1, 2), Ct);

        Assert.Equal(["Mixed", "Computed", "PartlyIncluded", "Clashing"], TypesIn(logs));
    }

    [Fact]
    public async Task A_receiver_warns_when_its_own_options_skip_the_fields_of_a_body()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await producer.SendAsync(topic, new Spot { X = 7 }, Ct);
        using var logs = new CollectedLogs();
        var options = new RocketMQReceiverOptions
        {
            NameServers = cluster.NameServers,
            Group = "readers",
            Subscriptions = [topic],
            LoggerFactory = logs,
        };
        await using var receiver = await RocketMQReceiver.StartAsync(options, Ct);
        var message = Assert.Single(await receiver.ReceiveAsync(1, TimeSpan.FromSeconds(30), Ct));

        Assert.Equal(7, message.Read<Spot>().X);
        Assert.Empty(TypesIn(logs));
        Assert.Equal(0, message.Read<Spot>(new JsonPayloadSerializer(new JsonSerializerOptions())).X);
        Assert.Equal(["Spot"], TypesIn(logs));
    }

    private static string[] TypesIn(CollectedLogs logs) =>
    [
        .. logs.Warnings
            .Where(static line => line.StartsWith("The JSON of", StringComparison.Ordinal))
            .Select(static line => line.Split(' ')[3]),
    ];
}
