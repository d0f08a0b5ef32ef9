using System.Numerics;
using System.Text.Json;
using static RocketAspire.Client.Tests.Payloads.FieldPayloads;

namespace RocketAspire.Client.Tests.Payloads;

/// <summary>A public field arrives, or the send throws.</summary>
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
        Assert.Equal(0, old.Read<Cents>().Value);
    }

    [Fact]
    public void Fields_beside_properties_are_read_back()
    {
        RoundTrip(new Mixed { Id = 1, Count = 2 }, """{"id":1,"count":2}""");
        RoundTrip(new Computed { Net = 2 }, """{"gross":4,"net":2}""");
        RoundTrip(new PartlyIncluded { Kept = 1, Other = 2 }, """{"kept":1,"other":2}""");
        RoundTrip(new Quaternion(1, 2, 3, 4), """{"isIdentity":false,"x":1,"y":2,"z":3,"w":4}""");
        RoundTrip(new WithCallback { Id = 1, Callback = static () => { } }, """{"id":1}""");
    }

    [Fact]
    public void Bodies_that_carry_all_data_are_those_of_plain_JSON()
    {
        Pinned(new Deliberate { Id = 1, Kept = 2, Dropped = 3 }, """{"id":1,"kept":2}""");
        Pinned(new Converted(new() { Count = 2 }), """{"value":2}""");
        Pinned(Tuple.Create(1, "a"), """{"item1":1,"item2":"a"}""");
        Pinned(KeyValuePair.Create(1, 1.5m), """{"key":1,"value":1.5}""");
        Pinned(new { Day = new DateOnly(2026, 1, 2), Name = "a" }, """{"day":"2026-01-02","name":"a"}""");
    }

    [Fact]
    public void Fields_that_JSON_cannot_hold_fail_the_send()
    {
        Assert.Contains("[JsonIgnore]", Assert.Throws<InvalidOperationException>(() => RocketMQMessage.Of("T", new Clashing())).Message);
        Assert.Contains("an array", Assert.Throws<InvalidOperationException>(() => RocketMQMessage.Of("T", default(Inline))).Message);
        var derived = Assert.Throws<InvalidOperationException>(() => RocketMQMessage.Of("T", new Holder<Spot>(new NamedSpot())));
        Assert.Contains("would lose Name", derived.Message);
    }

    [Fact]
    public void The_options_and_the_context_of_an_application_include_fields_too()
    {
        JsonPayloadSerializer[] serializers = [new(Web), new(FieldJson.Default), new(FieldJson.Default.Options, mayReflect: false)];
        foreach (var serializer in serializers)
        {
            Assert.Equal((1, "a"), serializer.Deserialize<(int, string)>(serializer.Serialize((1, "a"))));
            var spots = serializer.Serialize(new Holder<Spot[]>([new() { X = 7 }]));
            Assert.Equal(7, serializer.Deserialize<Holder<Spot[]>>(spots).Value[0].X);
        }

        var circle = RocketMQMessage.Of("T", new Circle { Radius = 2 }, FieldJson.Default.Shape);
        Assert.Equal("""{"$type":"circle","radius":2}""", Text(circle));
    }

    [Fact]
    public void A_context_without_members_fails_the_send()
    {
        var refusal = Assert.Throws<InvalidOperationException>(() => RocketMQMessage.Of("T", new Mixed(), WriteOnlyJson.Default.Mixed));
        Assert.Contains("remove its GenerationMode", refusal.Message);
    }

    /// <summary>Writes the payload that it has read again, so that equal bodies prove equal fields.</summary>
    private static T RoundTrip<T>(T payload, string expected)
    {
        var message = RocketMQMessage.Of("T", payload);
        Assert.Equal(expected, Text(message));
        var read = RocketMQReceivedMessage.Create(message).Read<T>();
        Assert.Equal(expected, Text(RocketMQMessage.Of("T", read)));
        return read;
    }

    private static void Pinned<T>(T payload, string expected)
    {
        RoundTrip(payload, expected);
        Assert.Equal(expected, JsonSerializer.Serialize(payload, Web));
    }
}
