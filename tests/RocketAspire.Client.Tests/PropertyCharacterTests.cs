using RocketAspire.Client.Messages;

namespace RocketAspire.Client.Tests;

/// <summary>Whole characters of properties, keys, tags and sharding keys arrive intact, or the send throws.</summary>
public sealed class PropertyCharacterTests : OnEmbeddedCluster
{
    [Theory]
    [InlineData('\u0001')]
    [InlineData('\u0002')]
    public void A_separator_is_refused(char separator)
    {
        var text = $"a{separator}b";
        foreach (var message in MessagesWith("T", text)) Assert.Throws<ArgumentException>(() => MessageRules.PropertiesOf(message, "id"));
        Assert.Throws<ArgumentException>(() => MessageRules.CheckProperty("name", text));
    }

    [Theory]
    [InlineData(SerializeType.Json)]
    [InlineData(SerializeType.RocketMQ)]
    public async Task Zeros_arrive_alone_and_in_a_batch(SerializeType headers)
    {
        var padded = "a\0b".PadRight(1024, '\0');
        var topic = await Cluster.TopicAsync(1);
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { SerializeType = headers }, Ct);
        var message = new RocketMQMessage(topic, "x"u8.ToArray()) { Properties = new Dictionary<string, string> { ["note"] = padded } };

        await producer.SendAsync(message, Ct);
        await producer.SendBatchAsync([message, message], Ct);

        Assert.Equal([padded, padded, padded], (await Cluster.ReadAsync(topic, 3)).Select(static one => one.Property("note")));
    }

    [Theory]
    [InlineData(SerializeType.Json, false)]
    [InlineData(SerializeType.RocketMQ, false)]
    [InlineData(SerializeType.RocketMQ, true)]
    public async Task Half_of_a_character_arrives_as_the_replacement_character(SerializeType headers, bool asBatch)
    {
        const string Cut = "\ude00a😀\ud83dz\ud83d";
        const string Read = "\ufffda😀\ufffdz\ufffd";
        var topic = await Cluster.TopicAsync(1);
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { SerializeType = headers }, Ct);
        MessageRules.CheckProperty(Cut, Cut);
        foreach (var message in MessagesWith(topic, Cut))
        {
            if (asBatch) await producer.SendBatchAsync([message], Ct);
            else await producer.SendAsync(message, Ct);
        }

        var stored = (await Cluster.ReadAsync(topic, 5)).ToList();

        Assert.Equal("value", stored[0].Property(Read));
        Assert.Equal([Read, Read, Read, Read], [stored[1].Property("name"), stored[2].Keys[0], stored[3].Tag, stored[4].ShardingKey]);
    }

    [Fact]
    public async Task Other_control_characters_and_whole_pairs_arrive_intact()
    {
        const string Text = "a\u0003\t\r\n\u001a\u007f\u0085\u2028\ufeff\uffff|\"\\😀z";
        var topic = await Cluster.TopicAsync(1);
        foreach (var message in MessagesWith(topic, Text)) await Producer.SendAsync(message, Ct);

        var stored = (await Cluster.ReadAsync(topic, 5)).ToList();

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
