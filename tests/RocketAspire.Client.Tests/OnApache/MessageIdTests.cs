using System.Text;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.OnApache;

/// <summary>Apache's brokers append the properties of a batch to each of its messages.</summary>
public sealed class MessageIdTests
{
    [Theory]
    [InlineData("4.9")]
    [InlineData("5.3")]
    public async Task Messages_of_concurrent_sends_and_of_batches_keep_their_ids(string release)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync($"behaveLike={release}");
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var messages = Enumerable.Range(0, 401).Select(i => new RocketMQMessage(topic, Encoding.UTF8.GetBytes($"{i}"))).ToList();

        var first = await producer.SendAsync(messages[0], Ct);
        var single = await Task.WhenAll(messages[1..201].Select(message => producer.SendAsync(message, Ct).AsTask()));
        var batch = await producer.SendBatchAsync(messages[201..], Ct);

        var stored = (await cluster.ReadAsync(topic, 401)).ToDictionary(Received.Text, static message => message.MessageId);
        Assert.Equal(
            [first.MessageId, .. single.Select(static sent => sent.MessageId), .. batch.MessageId.Split(',')],
            Enumerable.Range(0, 401).Select(i => stored[$"{i}"]));
    }
}
