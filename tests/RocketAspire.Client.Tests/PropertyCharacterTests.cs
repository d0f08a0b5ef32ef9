using RocketAspire.Client.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>The characters of properties, keys, tags and sharding keys arrive intact, or the send throws.</summary>
public sealed class PropertyCharacterTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public void Separators_and_halves_of_surrogate_pairs_are_refused()
    {
        string[] texts = ["a\u0001b", "a\u0002b", "a\ud83d", "\ude00a", "\ude00\ud83d", "😀\ud83da"];
        foreach (var message in texts.SelectMany(static text => MessagesWith("T", text)))
        {
            Assert.Throws<ArgumentException>(() => MessageRules.PropertiesOf(message, "id"));
            Assert.Throws<ArgumentException>(() => MessageRules.CheckForOutbox(message, 100));
        }

        foreach (var text in texts) Assert.Throws<ArgumentException>(() => MessageRules.CheckProperty("name", text));
    }

    [Fact]
    public void Only_the_outbox_refuses_the_character_that_only_some_brokers_accept()
    {
        foreach (var message in MessagesWith("T", "a\0b"))
        {
            MessageRules.CheckForProducer(message, 100);
            Assert.Contains("a\0b", MessageRules.Text(MessageRules.PropertiesOf(message, "id")), StringComparison.Ordinal);
            var refusal = Assert.Throws<ArgumentException>(() => MessageRules.CheckForOutbox(message, 100));
            Assert.Contains("U+0000", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Other_control_characters_and_whole_pairs_arrive_intact()
    {
        const string Text = "a\u0003\t\r\n\u001a\u007f\u0085\u2028\ufeff\uffff|\"\\😀z";
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        foreach (var message in MessagesWith(topic, Text))
        {
            MessageRules.CheckForOutbox(message, 100);
            await producer.SendAsync(message, Ct);
        }

        var stored = (await cluster.ReadAsync(topic, 5)).ToList();

        Assert.Equal("value", stored[0].Property(Text));
        Assert.Equal([Text, Text, Text, Text], [stored[1].Property("name"), stored[2].Keys[0], stored[3].Tag, stored[4].ShardingKey]);
    }

    private static RocketMQMessage[] MessagesWith(string topic, string text)
    {
        var plain = new RocketMQMessage(topic, "x"u8.ToArray());
        return
        [
            plain with { Properties = new Dictionary<string, string> { [text] = "value" } },
            plain with { Properties = new Dictionary<string, string> { ["name"] = text } },
            plain with { Keys = [text] },
            plain with { Tag = text },
            plain with { ShardingKey = text },
        ];
    }
}
