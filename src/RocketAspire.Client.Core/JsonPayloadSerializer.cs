using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>
/// Payloads as JSON in UTF-8. Reading ignores the case of names, and also accepts the camelCase that <see cref="Default"/> writes.
/// </summary>
public sealed class JsonPayloadSerializer : IPayloadSerializer
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonPayloadSerializer> OfContexts = [];

    // Applications may change their options until the first use.
    private readonly Lazy<Variants> _options;

    /// <param name="options">With native AOT or trimming, their <see cref="JsonSerializerOptions.TypeInfoResolver"/> must be a <see
    /// cref="JsonSerializerContext"/> that knows the payloads' types.</param>
    public JsonPayloadSerializer(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = new(() => Variants.Of(options));
    }

    /// <param name="context">Knows the payloads' types.</param>
    public JsonPayloadSerializer(JsonSerializerContext context)
        : this((context ?? throw new ArgumentNullException(nameof(context))).Options)
    {
    }

    /// <summary>Names in camelCase and numbers also in quotes, as ASP.NET Core reads and writes them.</summary>
    public static JsonPayloadSerializer Default { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web));

    /// <summary>Writes all members of the payload, also when <typeparamref name="T"/> is its base type.</summary>
    /// <exception cref="NotSupportedException">The options don't know the type.</exception>
    public ReadOnlyMemory<byte> Serialize<T>(T payload) => typeof(T).IsValueType || payload is null
        ? JsonSerializer.SerializeToUtf8Bytes(payload, TypeInfo<T>(_options.Value.Given))
        : JsonSerializer.SerializeToUtf8Bytes(payload, WriterOf(typeof(T), payload.GetType(), _options.Value.Given));

    /// <exception cref="JsonException">The body is no such JSON, or <c>null</c>.</exception>
    /// <exception cref="NotSupportedException">The options don't know the type.</exception>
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

    private static T Read<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> typeInfo) =>
        JsonSerializer.Deserialize(body.Span, typeInfo) ?? throw new JsonException($"the body is null, not a {typeof(T).Name}");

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
    /// last are needed for a naming policy such as snake_case, which changes more than the case.
    /// </summary>
    private sealed record Variants(JsonSerializerOptions Given, JsonSerializerOptions AnyCase, JsonSerializerOptions[] Exact)
    {
        public static Variants Of(JsonSerializerOptions options)
        {
            var given = options.TypeInfoResolver is null ? new(options) { TypeInfoResolver = Reflection() } : options;
            var anyCase = new JsonSerializerOptions(given) { PropertyNameCaseInsensitive = true };
            var own = new JsonSerializerOptions(anyCase) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };
            JsonSerializerOptions[] exact = given.PropertyNamingPolicy is null || given.PropertyNamingPolicy == JsonNamingPolicy.CamelCase
                ? []
                : [own, new(own) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase }];
            // Only options that can't change any more keep what they know of a type.
            foreach (var each in (JsonSerializerOptions[])[given, anyCase, .. exact]) each.MakeReadOnly();
            return new(given, anyCase, exact);
        }

        /// <summary>Trimmed programs have no reflection for JSON, and so no type is known.</summary>
        [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Programs with this reflection aren't trimmed.")]
        [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Programs with this reflection compile at run time.")]
        private static IJsonTypeInfoResolver Reflection() =>
            JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : JsonTypeInfoResolver.Combine();
    }
}
