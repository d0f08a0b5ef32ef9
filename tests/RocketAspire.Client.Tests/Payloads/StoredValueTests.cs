using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json.Serialization;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>A value without a public setter arrives, or its type is refused.</summary>
public sealed partial class StoredValueTests
{
    private static readonly JsonPayloadSerializer Trimmed = new(StoredJson.Default.Options, mayReflect: false);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_value_without_a_public_setter_arrives(bool isGenerated)
    {
        var serializer = isGenerated ? new JsonPayloadSerializer(StoredJson.Default) : JsonPayloadSerializer.Default;
        Keeps<Guarded>(serializer, """{"id":7}""");
        Keeps<Derived>(serializer, """{"name":"a","id":7}""");
        Keeps<List<Guarded>>(serializer, """[{"id":7}]""");
        Keeps<Basket>(serializer, """{"lines":[1],"notes":["a"],"tags":["b"],"count":1}""");
        Keeps<Offer>(serializer, """{"price":{"amount":7}}""");
        Keeps<Paid>(serializer, """{"id":7,"event_type":"repaid","twice":14}""");
        Keeps<Entity>(serializer, """{"name":"a","parent":{"name":"b","parent":null,"events":[]},"events":[]}""");
        Keeps<Made>(serializer, """{"id":7}""");
        Keeps<Scaled>(serializer, """{"cents":500,"price":5}""");
    }

    [Fact]
    public void A_trimmed_program_reads_what_needs_no_reflection()
    {
        Keeps<Constructed>(Trimmed, """{"id":7,"twice":{"amount":14}}""");
        Keeps<Filled>(Trimmed, """{"lines":[1]}""");
        Keeps<KeyValuePair<int, int>>(Trimmed, """{"key":1,"value":2}""");
    }

    [Fact]
    public void A_trimmed_program_refuses_a_value_that_it_cannot_set()
    {
        Refuses<List<Guarded>>(Trimmed, "can't set Guarded.Id, so its value would be lost: give it a public init accessor");
        Refuses<Basket>(Trimmed, "Basket.Lines");
        Refuses<Offer>(Trimmed, "Money.Amount");
        Assert.Throws<InvalidOperationException>(() => Trimmed.Deserialize<Guarded>("""{"id":7}"""u8.ToArray()));
    }

    [Fact]
    public void A_type_that_reading_cannot_create_is_refused()
    {
        Refuses<Secretive>(JsonPayloadSerializer.Default, "[JsonConstructor]");
        Refuses<Tuple<ReadOnlyCollection<int>>>(JsonPayloadSerializer.Default, "declare the member as a list");
        Refuses<Tuple<List<IEvent>>>(JsonPayloadSerializer.Default, "abstract IEvent: add [JsonDerivedType]");
        Refuses<Unnamed>(JsonPayloadSerializer.Default, "a type discriminator");
    }

    /// <summary>Writes the payload that it has read, so that an equal body proves equal values.</summary>
    private static void Keeps<T>(JsonPayloadSerializer serializer, string body)
    {
        serializer.Check<T>();
        var again = serializer.Serialize(serializer.Deserialize<T>(Encoding.UTF8.GetBytes(body)));
        Assert.Equal(body, Encoding.UTF8.GetString(again.Span), ignoreCase: serializer == Trimmed);
    }

    private static void Refuses<T>(JsonPayloadSerializer serializer, string expected) =>
        Assert.Contains(expected, Assert.Throws<InvalidOperationException>(serializer.Check<T>).Message);

    internal interface IEvent
    {
        int Number { get; }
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
        private readonly List<string> _remarks = [];
        private readonly HashSet<string> _tags = [];

        public List<int> Lines { get; } = [];

        public IReadOnlyList<string> Notes => _remarks.AsReadOnly();

        public IReadOnlyCollection<string> Tags => _tags;

        public int Count => Lines.Count;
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

    internal sealed record Paid(int Id)
    {
        [JsonPropertyName("event_type")]
        public string Type { get; } = "paid";

        public int Twice { get; } = 2 * Id;
    }

    internal sealed class Entity
    {
        private readonly List<IEvent> _events = [];

        public Entity(string first, string last) => Name = first + last;

        private Entity() => Name = "";

        public string Name { get; private set; }

        public Entity? Parent { get; private set; }

        public IReadOnlyCollection<IEvent> Events => _events;
    }

    internal sealed class Made
    {
        private Made(int id) => Id = id;

        public int Id { get; }

        public static Made Of(int id) => new(id);
    }

    internal sealed class Scaled
    {
        private int _price;

        public int Cents { get => _price; set => _price = Math.Abs(value); }

        public int Price => _price / 100;
    }

    internal sealed class Secretive(int seed)
    {
        public int Next => seed + 1;
    }

    [JsonDerivedType(typeof(Special))]
    internal record Unnamed;

    internal sealed record Special(int Id) : Unnamed;

    internal sealed class Constructed(int id)
    {
        public int Id { get; } = id;

        public Money Twice => new(2 * Id);

        [JsonIgnore]
        public Guid Attempt { get; } = Guid.NewGuid();
    }

    internal sealed class Filled
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<int> Lines { get; } = [];
    }

    [JsonSerializable(typeof(List<Guarded>))]
    [JsonSerializable(typeof(Paid))]
    [JsonSerializable(typeof(Derived))]
    [JsonSerializable(typeof(Basket))]
    [JsonSerializable(typeof(Offer))]
    [JsonSerializable(typeof(Entity))]
    [JsonSerializable(typeof(Made))]
    [JsonSerializable(typeof(Scaled))]
    [JsonSerializable(typeof(Constructed))]
    [JsonSerializable(typeof(Filled))]
    [JsonSerializable(typeof(KeyValuePair<int, int>))]
    internal sealed partial class StoredJson : JsonSerializerContext;
}
