using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Payloads;

namespace RocketAspire.Client;

/// <summary>
/// Serializes payloads as UTF-8 JSON. Deserialization ignores the case of property names, and also accepts the camelCase names that
/// <see cref="Default"/> writes.
/// </summary>
public sealed class JsonPayloadSerializer : IPayloadSerializer
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonPayloadSerializer> OfContexts = [];

    // Applications may change their options until the first use.
    private readonly Lazy<Variants> _options;

    /// <summary>Creates a serializer with your own JSON options.</summary>
    /// <param name="options">
    /// The JSON options. With native AOT or trimming, their <see cref="JsonSerializerOptions.TypeInfoResolver"/> must be a
    /// <see cref="JsonSerializerContext"/> that includes the payload types.
    /// </param>
    /// <exception cref="ArgumentNullException"><paramref name="options"/> is null.</exception>
    public JsonPayloadSerializer(JsonSerializerOptions options)
        : this(options ?? throw new ArgumentNullException(nameof(options)), addsFields: false)
    {
    }

    /// <summary>Creates a serializer that uses source-generated JSON metadata, so that it works with native AOT and trimming.</summary>
    /// <param name="context">A generated context that includes the payload types.</param>
    /// <exception cref="ArgumentNullException"><paramref name="context"/> is null.</exception>
    public JsonPayloadSerializer(JsonSerializerContext context)
        : this((context ?? throw new ArgumentNullException(nameof(context))).Options)
    {
    }

    private JsonPayloadSerializer(JsonSerializerOptions options, bool addsFields) => _options = new(() => Variants.Of(options, addsFields));

    /// <summary>
    /// The serializer that clients use by default. Like ASP.NET Core, it writes camelCase names and also reads numbers in quotes. It
    /// includes the public fields of tuples and of other types that have no properties.
    /// </summary>
    public static JsonPayloadSerializer Default { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web), addsFields: true);

    /// <summary>
    /// Serializes the payload as its runtime type, even if <typeparamref name="T"/> is a base type. If the JSON leaves out public fields,
    /// the producer that sends it logs a warning.
    /// </summary>
    /// <exception cref="NotSupportedException">The JSON options have no metadata for the type.</exception>
    public ReadOnlyMemory<byte> Serialize<T>(T payload)
    {
        var variants = _options.Value;
        var options = variants.Watched ?? variants.Given;
        var writer = typeof(T).IsValueType || payload is null ? TypeInfo<T>(options) : WriterOf(typeof(T), payload.GetType(), options);
        if (variants.Watched is null) return Write(payload, writer);
        var (body, losses) = WrittenLosses.Write(payload, writer);
        PayloadWarnings.Mark(body, losses);
        return body;
    }

    /// <summary>
    /// Deserializes a JSON body. If that skips public fields or properties without a public setter,
    /// <see cref="RocketMQReceivedMessage.Read{T}(IPayloadSerializer?)"/> and typed handlers log a warning. A direct call logs none.
    /// </summary>
    /// <exception cref="JsonException">
    /// The body isn't valid JSON for <typeparamref name="T"/>, or is the JSON value <c>null</c>.
    /// </exception>
    /// <exception cref="NotSupportedException">The JSON options have no metadata for the type.</exception>
    public T Deserialize<T>(ReadOnlyMemory<byte> body)
    {
        foreach (var exact in _options.Value.Exact)
        {
            try
            {
                return Read(body, ReaderOf<T>(exact));
            }
            catch (JsonException)
            {
                // The body has other names.
            }
        }

        return Read(body, ReaderOf<T>(_options.Value.AnyCase));
    }

    /// <summary>Accepts the same names for a type of a generated context. Other descriptions of types are followed exactly.</summary>
    internal static T Deserialize<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> typeInfo) =>
        typeInfo.Options.TypeInfoResolver is JsonSerializerContext context && context.GetTypeInfo(typeof(T)) == typeInfo
            ? OfContexts.GetValue(typeInfo.Options, static options => new(options)).Deserialize<T>(body)
            : Read(body, typeInfo);

    /// <exception cref="NotSupportedException">The options don't know the type.</exception>
    internal void Check<T>() => TypeInfo<T>(_options.Value.Given);

    /// <summary>System.Text.Json by itself writes only the members of the declared type.</summary>
    internal static JsonTypeInfo WriterOf(Type declared, Type actual, JsonSerializerOptions options)
    {
        if (declared != actual && options.TryGetTypeInfo(declared, out var ofBase) && ofBase.PolymorphismOptions is not null) return ofBase;
        // Handlers read a bound type, whatever the sender's variable is.
        declared = TypeBinding.Of(actual)?.Type ?? declared;
        if (declared == actual || !options.TryGetTypeInfo(declared, out var ofDeclared)) return options.GetTypeInfo(actual);
        // Collections, converters and type discriminators have their own rules, and a generated proxy adds only its machinery.
        if (ofDeclared is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } || actual.Assembly.IsDynamic) return ofDeclared;
        if (!declared.IsInterface || ofDeclared.Properties.Count == 0) return options.GetTypeInfo(actual);
        // A class can implement the members of an interface explicitly, or under other JSON names.
        return options.TryGetTypeInfo(actual, out var ofActual)
            && ofDeclared.Properties.All(member => ofActual.Properties.Any(own => own.Name == member.Name)) ? ofActual : ofDeclared;
    }

    internal static byte[] Write<T>(T payload, JsonTypeInfo writer)
    {
        var body = WrittenLosses.Serialize(payload, writer);
        PayloadWarnings.Mark(body, DeclaredLosses.WhenWriting(writer));
        return body;
    }

    private static T Read<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> typeInfo)
    {
        var payload = JsonSerializer.Deserialize(body.Span, typeInfo)
            ?? throw new JsonException($"the body is null, not a {typeof(T).Name}");
        PayloadWarnings.Mark(body, DeclaredLosses.WhenReading(typeInfo, body));
        return payload;
    }

    private static JsonTypeInfo<T> TypeInfo<T>(JsonSerializerOptions options) => (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));

    private JsonTypeInfo<T> ReaderOf<T>(JsonSerializerOptions options)
    {
        try
        {
            return TypeInfo<T>(options);
        }
        catch (InvalidOperationException)
        {
            // Two members of the type differ only in case.
            return TypeInfo<T>(_options.Value.Given);
        }
    }

    /// <summary>
    /// The application's options, the same for names in any case, and those that read a body only when all of its names are known. The
    /// last are needed for a naming policy such as snake_case, which changes more than the case. Options with reflection also have a
    /// variant that notes lost fields while it writes.
    /// </summary>
    private sealed record Variants(
        JsonSerializerOptions Given, JsonSerializerOptions AnyCase, JsonSerializerOptions[] Exact, JsonSerializerOptions? Watched)
    {
        public static Variants Of(JsonSerializerOptions options, bool addsFields)
        {
            var given = options.TypeInfoResolver is null ? new(options) { TypeInfoResolver = Reflection(options, addsFields) } : options;
            var anyCase = new JsonSerializerOptions(given) { PropertyNameCaseInsensitive = true };
            var own = new JsonSerializerOptions(anyCase) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };
            JsonSerializerOptions[] exact = given.PropertyNamingPolicy is null || given.PropertyNamingPolicy == JsonNamingPolicy.CamelCase
                ? []
                : [own, new(own) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase }];
            // Only options that can't change any more keep what they know of a type.
            foreach (var each in (JsonSerializerOptions[])[given, anyCase, .. exact]) each.MakeReadOnly();
            var watched = given.TypeInfoResolver is DefaultJsonTypeInfoResolver reflection
                ? new JsonSerializerOptions(given) { TypeInfoResolver = reflection.WithAddedModifier(WrittenLosses.Watch) }
                : null;
            watched?.MakeReadOnly();
            return new(given, anyCase, exact, watched);
        }

        /// <summary>Trimmed programs have no reflection for JSON, and so no type is known.</summary>
        [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Programs with this reflection aren't trimmed.")]
        [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Programs with this reflection compile at run time.")]
        private static IJsonTypeInfoResolver Reflection(JsonSerializerOptions options, bool addsFields)
        {
            if (!JsonSerializer.IsReflectionEnabledByDefault) return JsonTypeInfoResolver.Combine();
            return addsFields ? FieldOnlyTypes.ResolverFor(options) : new DefaultJsonTypeInfoResolver();
        }
    }
}
