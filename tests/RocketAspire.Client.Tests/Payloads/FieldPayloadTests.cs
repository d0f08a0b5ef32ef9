using System.Numerics;
using System.Text;
using System.Text.Json;
using RocketAspire.Client.Payloads;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Payloads.FieldPayloads;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>A public field is either in the body or in a warning.</summary>
public sealed class FieldPayloadTests
{
    private static readonly JsonSerializerOptions Web = new(JsonSerializerDefaults.Web);

    [Fact]
    public void Tuples_are_read_back_wherever_they_are()
    {
        Assert.Equal((7, "lamp"), RoundTrip((7, "lamp"), """{"item1":7,"item2":"lamp"}"""));
        Assert.Equal((1, 2), RoundTrip<(int, int)?>((1, 2), """{"item1":1,"item2":2}"""));
        Assert.Null(RoundTrip(new Holder<(int, int)?>(null), """{"value":null}""").Value);
        RoundTrip(new Holder<(int, int)?>((1, 2)), """{"value":{"item1":1,"item2":2}}""");
        RoundTrip(new Dictionary<string, List<(int, int)>> { ["a"] = [(1, 2)] }, """{"a":[{"item1":1,"item2":2}]}""");
        RoundTrip(new Holder<object>((1, 2)), """{"value":{"item1":1,"item2":2}}""");
        RoundTrip(
            (1, 2, 3, 4, 5, 6, 7, 8, 9),
            """{"item1":1,"item2":2,"item3":3,"item4":4,"item5":5,"item6":6,"item7":7,"rest":{"item1":8,"item2":9}}""");
    }

    [Fact]
    public void Types_with_only_fields_are_read_back()
    {
        RoundTrip(new Vector3(1, 2, 3), """{"x":1,"y":2,"z":3}""");
        RoundTrip(new NamedSpot { X = 1, Name = "a" }, """{"name":"a","x":1}""");
        RoundTrip<Shape>(new Circle { Radius = 2 }, """{"$type":"circle","radius":2}""");
        RoundTrip(new Annotated { Number = 1, Day = DayOfWeek.Friday, Secret = "s" }, """{"number":1,"day":"Friday"}""");
        Assert.Equal("""{"name":"a","x":1}""", Text(RocketMQMessage.Of<Spot>("T", new NamedSpot { X = 1, Name = "a" })));
    }

    [Fact]
    public void Readonly_fields_are_read_back_with_and_without_a_constructor()
    {
        RoundTrip(new Cents(5), """{"value":5}""");
        RoundTrip(new OtherParameters(1, 2), """{"sum":3}""");
        RoundTrip(new Renamed(4), """{"order_id":4}""");
        Assert.Equal("constructed", RoundTrip(new Constructed(1) { Lines = { 2 } }, """{"id":1,"lines":[2]}""").ToString());
    }

    [Fact]
    public void Empty_bodies_of_earlier_versions_stay_readable()
    {
        var old = RocketMQReceivedMessage.Create(new RocketMQMessage("T", "{}"u8.ToArray()));

        Assert.Equal((0, 0), old.Read<(int, int)>());
        Assert.Equal(0, old.Read<Annotated>().Number);
        Assert.Equal(0, old.Read<Awkward>().Id);
        Assert.Equal(0, old.Read<Clashing>().A);
        Assert.Equal(0, old.Read<Cents>().Value);
    }

    [Fact]
    public void Bodies_that_carry_data_stay_the_same()
    {
        var mixed = new Mixed { Id = 1, Count = 2 };
        Pinned(mixed, """{"id":1}""", "Mixed leaves out the public fields Count,");
        Pinned(new Computed { Net = 2 }, """{"gross":4}""", "Computed leaves out the public fields Net,");
        Pinned(new PartlyIncluded { Kept = 1, Dropped = 2 }, """{"kept":1}""", "fields Dropped,");
        Pinned(new Quaternion(1, 2, 3, 4), """{"isIdentity":false}""", "fields X, Y, Z, W,");
        Pinned(new Deliberate { Id = 1, Kept = 2, Dropped = 3 }, """{"id":1,"kept":2}""", null);
        Pinned(new Wrapped { id = 1 }, """{"id":1}""", null);
        Pinned(new Converted(mixed), """{"value":2}""", null);
        Pinned(Tuple.Create(1, "a"), """{"item1":1,"item2":"a"}""", null);
        Pinned(KeyValuePair.Create(1, 1.5m), """{"key":1,"value":1.5}""", null);
        Pinned(new { Day = new DateOnly(2026, 1, 2), Span = TimeSpan.Zero }, """{"day":"2026-01-02","span":"00:00:00"}""", null);
    }

    [Fact]
    public void Fields_that_are_lost_inside_a_payload_get_a_warning()
    {
        Pinned(new Holder<object[]>([new Mixed(), new Mixed()]), """{"value":[{"id":0},{"id":0}]}""", "Mixed leaves out");
        Pinned(new Clashing(), "{}", "fields a, A,");
        Warns(RocketMQMessage.Of("T", new Awkward()), "fields Callback, Part,");
        Warns(RocketMQMessage.Of("T", new Holder<Spot>(new NamedSpot())), "fields Name, so their values are lost. Declare the member");
    }

    [Fact]
    public void The_options_of_an_application_are_followed_and_get_a_warning()
    {
        var message = RocketMQMessage.Of("T", (1, "a"), new JsonPayloadSerializer(Web));
        Assert.Equal("{}", Text(message));
        Warns(message, "ValueTuple<Int32, String> leaves out the public fields Item1, Item2, so their values are lost. Make them");
        Warns(RocketMQMessage.Of("T", new Mixed(), new JsonPayloadSerializer(new JsonSerializerOptions { IncludeFields = true })), null);
    }

    [Fact]
    public void A_generated_context_is_followed_and_gets_a_warning()
    {
        var json = FieldJson.Default;
        var serializer = new JsonPayloadSerializer(json);

        Warns(RocketMQMessage.Of("T", new Holder<Dictionary<string, Spot[]>>([]), serializer), "Spot leaves out the public fields X,");
        Warns(RocketMQMessage.Of("T", new Holder<Cents?>(new Cents(1)), serializer), "Cents leaves out");
        Warns(RocketMQMessage.Of("T", new Circle(), json.Shape), "Circle leaves out");
        Warns(RocketMQMessage.Of("T", new Deliberate(), json.Deliberate), null);
        Warns(RocketMQMessage.Of("T", new Converted(new Mixed()), json.Converted), null);
        Warns(RocketMQMessage.Of("T", new Spot(), WithFieldsJson.Default.Spot), null);
        Warns(RocketMQMessage.Of("T", new Mixed(), WriteOnlyJson.Default.Mixed), "fields Count,");
    }

    /// <summary>Writes the payload that it has read again, so that equal bodies prove equal fields.</summary>
    private static T RoundTrip<T>(T payload, string expected)
    {
        var message = RocketMQMessage.Of("T", payload);
        Assert.Equal(expected, Text(message));
        Warns(message, null);
        var read = RocketMQReceivedMessage.Create(message).Read<T>();
        Warns(message, null);
        Assert.Equal(expected, Text(RocketMQMessage.Of("T", read)));
        return read;
    }

    private static void Pinned<T>(T payload, string expected, string? warning)
    {
        var message = RocketMQMessage.Of("T", payload);
        Assert.Equal(expected, Text(message));
        Assert.Equal(expected, JsonSerializer.Serialize(payload, Web));
        Warns(message, warning);
    }

    private static void Warns(RocketMQMessage message, string? expected)
    {
        using var logs = new CollectedLogs();
        PayloadWarnings.Of(logs).Report(message.Body);
        if (expected is null) Assert.Empty(logs.Warnings);
        else Assert.Contains(expected, Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }

    private static string Text(RocketMQMessage message) => Encoding.UTF8.GetString(message.Body.Span);
}
