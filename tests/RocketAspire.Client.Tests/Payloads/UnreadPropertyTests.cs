using System.Text;
using System.Text.Json.Serialization;
using RocketAspire.Client.Payloads;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>A reader warns exactly when the payload that it returns lacks a value of the body.</summary>
public sealed partial class UnreadPropertyTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_property_that_reading_skips_gets_a_warning(bool isGenerated)
    {
        Warns<Guarded>("""{"id":7}""", "Guarded from JSON doesn't set the properties Id,");
        Warns<Derived>("""{"name":"a","id":7}""", "Derived from JSON doesn't set the properties Id,");
        Warns<Basket>("""{"lines":[1]}""", "properties Lines,");
        Warns<Wrapped>("""{"lines":[1]}""", "Wrapped from JSON doesn't set the properties Lines,");
        Warns<Money>("""{"amount":7}""", "properties Amount,");
        Warns<Offer>("""{"price":{"amount":7}}""", "Money from JSON");
        Warns<Stamped>("""{"id":7,"number":7}""", "properties Number,");
        Warns<List<Guarded>>("""[{"id":7}]""", "Guarded from JSON");

        void Warns<T>(string body, string expected)
        {
            var (again, warnings) = ReadAndWrite<T>(body, isGenerated);
            Assert.NotEqual(body, again);
            Assert.Contains(expected, Assert.Single(warnings), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_payload_that_keeps_its_values_gets_no_warning(bool isGenerated)
    {
        Keeps<Constructed>("""{"id":7,"twice":{"amount":14}}""");
        Keeps<Paid>("""{"id":7,"event_type":"paid","version":2,"twice":14}""");
        Keeps<List<Paid>>("""[{"id":7,"event_type":"paid","version":2,"twice":14}]""");
        Keeps<Price>("""{"amount":7}""");
        Keeps<Filled>("""{"lines":[1]}""");
        Keeps<Included>("""{"id":7}""");
        Keeps<KeyValuePair<int, int>>("""{"key":1,"value":2}""");

        void Keeps<T>(string body)
        {
            var (again, warnings) = ReadAndWrite<T>(body, isGenerated);
            Assert.Equal(body, again);
            Assert.Empty(warnings);
        }
    }

    [Fact]
    public void A_constant_gets_a_warning_when_a_later_sender_has_another_value()
    {
        for (var i = 0; i < 150; i++) Assert.Empty(ReadAndWrite<Paid[]>("""[{"Version":2,"unknown":1}]""", isGenerated: false).Warnings);

        var later = Enumerable.Range(0, 100).SelectMany(static _ => ReadAndWrite<Paid[]>("""[{"Version":3}]""", false).Warnings);

        Assert.Contains("properties Version, so", later.First(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_getter_that_throws_does_not_fail_the_read() =>
        Assert.Equal(0, JsonPayloadSerializer.Default.Deserialize<Share>("""{"people":0}"""u8.ToArray()).People);

    [Fact]
    public async Task The_receiver_warns_once_and_the_sender_does_not()
    {
        var token = TestContext.Current.CancellationToken;
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1);
        using var logs = new CollectedLogs();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { LoggerFactory = logs }, token);
        await producer.SendAsync(topic, new Guarded(), token);
        Assert.False(logs.Contains("Guarded"));
        await using var receiver = await RocketMQReceiver.StartAsync(
            new RocketMQReceiverOptions { NameServers = cluster.NameServers, Group = "g", Subscriptions = [topic], LoggerFactory = logs },
            token);
        var message = Assert.Single(await receiver.ReceiveAsync(1, TimeSpan.FromSeconds(30), token));

        message.Read<Guarded>();
        message.Read<Guarded>();

        Assert.Single(logs.Warnings, static line => line.Contains("Reading Guarded", StringComparison.Ordinal));
    }

    private static (string Body, IReadOnlyList<string> Warnings) ReadAndWrite<T>(string body, bool isGenerated)
    {
        var serializer = isGenerated ? new JsonPayloadSerializer(Json.Default) : JsonPayloadSerializer.Default;
        var bytes = Encoding.UTF8.GetBytes(body);
        var payload = serializer.Deserialize<T>(bytes);
        using var logs = new CollectedLogs();
        PayloadWarnings.Of(logs).Report(bytes);
        return (Encoding.UTF8.GetString(serializer.Serialize(payload).Span), logs.Warnings);
    }

    internal class Guarded
    {
        public int Id { get; private set; }
    }

    internal sealed class Derived : Guarded
    {
        public string? Name { get; init; }
    }

    internal sealed class Basket
    {
        public List<int> Lines { get; } = [];
    }

    internal sealed class Wrapped
    {
        private readonly List<int> _lines = [];

        public IReadOnlyList<int> Lines => _lines;
    }

    /// <summary>System.Text.Json creates a struct without its constructor, unless an attribute selects that.</summary>
    internal readonly struct Money(int amount)
    {
        public int Amount { get; } = amount;
    }

    internal sealed class Offer(Money price)
    {
        public Money Price => price;
    }

    internal sealed record Stamped(int Id)
    {
        public int Number { get; } = Random.Shared.Next(10, 100);
    }

    internal sealed record Paid(int Id)
    {
        [JsonPropertyName("event_type")]
        public string Type { get; } = "paid";

        public int Version { get; } = 2;

        public int Twice { get; } = 2 * Id;
    }

    internal sealed record Share(int People)
    {
        public int Total { get; } = 100;

        public int Each => Total / People;
    }

    internal sealed class Constructed(int id)
    {
        public int Id { get; } = id;

        public Money Twice => new(2 * Id);

        [JsonIgnore]
        public Guid Attempt { get; } = Guid.NewGuid();
    }

    [method: JsonConstructor]
    internal readonly struct Price(int amount)
    {
        public int Amount { get; } = amount;
    }

    internal sealed class Filled
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<int> Lines { get; } = [];
    }

    internal sealed class Included
    {
        [JsonInclude]
        public int Id { get; internal set; }
    }

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(List<Guarded>))]
    [JsonSerializable(typeof(List<Paid>))]
    [JsonSerializable(typeof(Derived))]
    [JsonSerializable(typeof(Basket))]
    [JsonSerializable(typeof(Wrapped))]
    [JsonSerializable(typeof(Money))]
    [JsonSerializable(typeof(Offer))]
    [JsonSerializable(typeof(Stamped))]
    [JsonSerializable(typeof(Constructed))]
    [JsonSerializable(typeof(Price))]
    [JsonSerializable(typeof(Filled))]
    [JsonSerializable(typeof(Included))]
    [JsonSerializable(typeof(KeyValuePair<int, int>))]
    internal sealed partial class Json : JsonSerializerContext;
}
