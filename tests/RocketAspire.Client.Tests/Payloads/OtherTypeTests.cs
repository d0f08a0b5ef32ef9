using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>Which bodies a type accepts, and which names a generated context writes.</summary>
public sealed partial class OtherTypeTests
{
    private static readonly JsonPayloadSerializer[] Serializers =
    [
        JsonPayloadSerializer.Default, new(BodiesJson.Default),
        new(new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower }),
    ];

    [Fact]
    public void A_body_without_a_member_of_the_type_is_refused()
    {
        const string Refund = """{"account":{"number":1},"amount":99}""";
        Refuses<Counted>(Refund, "has 'account', but no member of Counted, such as 'number'");
        Refuses<Settable>(Refund, "no member of Settable");
        Refuses<Point?>(Refund, "no member of Point");
    }

    [Fact]
    public void A_body_without_a_needed_argument_is_refused_with_its_name_and_the_remedy()
    {
        Refuses<Order>("""{"account":"ada","amount":99}""", "item", "default value");
        Refuses<Order>("""{"number":1}""", "item", "default value");
        Refuses<Order>("{}", "item");
        Refuses<Order[]>("""[{"number":1}]""", "item");
        Refuses<Immutable>("""{"number":1}""", "item");
        Refuses<Labelled>("""{"number":1}""", "label");
    }

    [Fact]
    public void Other_missing_members_and_unknown_ones_are_allowed()
    {
        Accepts("""{"item":"lamp","colour":"red"}""", new Order(0, "lamp"));
        Accepts("""{"colour":"red","ITEM":null}""", new Order(0, null!));
        Accepts("""{"colour":"red","NUMBER":1}""", new Counted(1, null));
        Accepts("{}", new Counted(0, null));
        Accepts("""{"number":1}""", new Settable { Number = 1 });
        Accepts("""{"number":1}""", new Envelope<string>(1, null!));
        Accepts("""{"colour":"red"}""", new Ping());
        Accepts<Signal>("""{"kind":"stop"}""", new Stop());
        Assert.Single(JsonPayloadSerializer.Default.Deserialize<Open>("""{"colour":"red"}"""u8.ToArray()).Rest!);
    }

    [Fact]
    public void A_context_writes_the_default_names_unless_it_or_a_member_sets_its_own()
    {
        var named = new Named(1, 2);

        Assert.Equal("""{"orderNumber":1,"ID":2}""", Text(RocketMQMessage.Of("T", named)));
        Assert.Equal("""{"orderNumber":1,"ID":2}""", Text(RocketMQMessage.Of("T", named, new JsonPayloadSerializer(BodiesJson.Default))));
        Assert.Equal("""{"orderNumber":1,"ID":2}""", Text(RocketMQMessage.Of("T", named, BodiesJson.Default.Named)));
        Assert.Equal("""{"order_number":1,"ID":2}""", Text(RocketMQMessage.Of("T", named, SnakeJson.Default.Named)));
        var asDeclared = new JsonPayloadSerializer(BodiesJson.Default.Options);
        Assert.Equal("""{"OrderNumber":1,"ID":2}""", Text(RocketMQMessage.Of("T", named, asDeclared)));
    }

    private static void Refuses<T>(string body, params string[] expected)
    {
        var message = RocketMQReceivedMessage.Create(new("T", Encoding.UTF8.GetBytes(body)));
        foreach (var serializer in Serializers)
        {
            var reason = Assert.Throws<JsonException>(() => message.Read<T>(serializer)).Message;
            Assert.All(expected, part => Assert.Contains(part, reason));
        }
    }

    private static void Accepts<T>(string body, T expected) =>
        Assert.All(Serializers, serializer => Assert.Equal(expected, serializer.Deserialize<T>(Encoding.UTF8.GetBytes(body))));

    private readonly record struct Point(int X);

    private readonly record struct Labelled(int Number, string Label);

    private sealed record Order(int Number, string Item);

    private sealed record Counted(int Number, string? Note, string Unit = "pieces");

    private sealed record Envelope<T>(int Number, T Content);

    private sealed record Named(int OrderNumber, [property: JsonPropertyName("ID")] int Id);

    private sealed record Ping;

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Stop), "stop")]
    private abstract record Signal(int Level = 0);

    private sealed record Stop : Signal;

    private sealed record Settable
    {
        public int Number { get; set; }

        public string Name { get; set; } = "";
    }

    private sealed class Immutable(int number, string item)
    {
        public int Number { get; } = number;

        public string Item { get; } = item;
    }

    private sealed record Open(int Number)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    [JsonSerializable(typeof(Order[]))]
    [JsonSerializable(typeof(Counted))]
    [JsonSerializable(typeof(Settable))]
    [JsonSerializable(typeof(Immutable))]
    [JsonSerializable(typeof(Labelled))]
    [JsonSerializable(typeof(Point?))]
    [JsonSerializable(typeof(Envelope<string>))]
    [JsonSerializable(typeof(Named))]
    [JsonSerializable(typeof(Ping))]
    [JsonSerializable(typeof(Signal))]
    private sealed partial class BodiesJson : JsonSerializerContext;

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
    [JsonSerializable(typeof(Named))]
    private sealed partial class SnakeJson : JsonSerializerContext;
}
