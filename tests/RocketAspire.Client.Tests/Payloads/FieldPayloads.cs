using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RocketAspire.Client.Tests.Payloads;

// Public fields are the subject of these types.
#pragma warning disable CA1051, CS0649

/// <summary>The kinds of types with public fields that applications send.</summary>
internal static partial class FieldPayloads
{
    internal class Spot
    {
        public int X;
    }

    internal sealed class NamedSpot : Spot
    {
        public string? Name;
    }

    internal readonly struct Cents(long value)
    {
        public readonly long Value = value;
    }

    internal sealed class Constructed(int id)
    {
        public readonly int Id = id;
        public readonly List<int> Lines = [];
        private readonly string _state = "constructed";

        public override string ToString() => _state;
    }

    internal sealed class OtherParameters(int first, int second)
    {
        public readonly int Sum = first + second;
    }

    internal sealed class Renamed(int id)
    {
        [JsonPropertyName("order_id")]
        public readonly int Id = id;
    }

    internal sealed class Annotated
    {
        [JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))]
        public DayOfWeek Day;

        [JsonPropertyOrder(-1)]
        public required int Number;

        [JsonIgnore]
        public string? Secret;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note;

        [JsonIgnore]
        public int Twice => Number * 2;
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    internal abstract class Shape;

    internal sealed class Circle : Shape
    {
        public int Radius;
    }

    internal sealed class Mixed
    {
        public int Count;

        public int Id { get; set; }
    }

    internal sealed class Computed
    {
        public int Net;

        public int Gross => Net * 2;
    }

    internal sealed class PartlyIncluded
    {
        [JsonInclude]
        public int Kept;
        public int Other;
    }

    internal sealed class Deliberate
    {
        [JsonInclude]
        public int Kept;

        [JsonIgnore]
        public int Dropped;

        public int Id { get; set; }
    }

    [InlineArray(4)]
    internal struct Inline
    {
        public int First;
    }

    internal sealed class Clashing
    {
        public int a;
        public int A;
    }

    internal sealed class WithCallback
    {
        public int Id;
        public Action? Callback;
    }

    internal sealed record Holder<T>(T Value);

    internal sealed record Converted([property: JsonConverter(typeof(CountConverter))] Mixed Value);

    internal sealed class CountConverter : JsonConverter<Mixed>
    {
        public override Mixed Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new() { Count = reader.GetInt32() };

        public override void Write(Utf8JsonWriter writer, Mixed value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Count);
    }

    [JsonSerializable(typeof(Holder<Spot[]>))]
    [JsonSerializable(typeof((int, string)))]
    [JsonSerializable(typeof(Shape))]
    internal sealed partial class FieldJson : JsonSerializerContext;

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Serialization)]
    [JsonSerializable(typeof(Mixed))]
    internal sealed partial class WriteOnlyJson : JsonSerializerContext;
}
