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
/// <see cref="Default"/> writes. Public fields and properties without a public setter are included. What would lose data throws.
/// </summary>
public sealed class JsonPayloadSerializer : IPayloadSerializer
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonPayloadSerializer> OfTypeInfos = [];

    // Applications may change their options until the first use.
    private readonly Lazy<Variants> _options;

    /// <summary>Creates a serializer with your own JSON options.</summary>
    /// <param name="options">
    /// The JSON options. With native AOT or trimming, their <see cref="JsonSerializerOptions.TypeInfoResolver"/> must be a
    /// <see cref="JsonSerializerContext"/> that includes the payload types.
    /// </param>
    /// <exception cref="ArgumentNullException"><paramref name="options"/> is null.</exception>
    public JsonPayloadSerializer(JsonSerializerOptions options)
        : this(options ?? throw new ArgumentNullException(nameof(options)), JsonSerializer.IsReflectionEnabledByDefault)
    {
    }

    /// <summary>
    /// Creates a serializer that uses source-generated JSON metadata, so that it works with native AOT and trimming. It writes camelCase
    /// names like <see cref="Default"/>, unless the context has a naming policy or a member has its own name.
    /// </summary>
    /// <param name="context">A generated context that includes the payload types.</param>
    /// <exception cref="ArgumentNullException"><paramref name="context"/> is null.</exception>
    public JsonPayloadSerializer(JsonSerializerContext context)
        : this(WithUsualNames((context ?? throw new ArgumentNullException(nameof(context))).Options))
    {
    }

    /// <param name="mayReflect">False: the serializer behaves as in a trimmed program.</param>
    internal JsonPayloadSerializer(JsonSerializerOptions options, bool mayReflect) =>
        _options = new(() => Variants.Of(options, mayReflect));

    /// <summary>
    /// The serializer that clients use by default. Like ASP.NET Core, it writes camelCase names and also reads numbers in quotes.
    /// </summary>
    public static JsonPayloadSerializer Default { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web));

    /// <summary>Serializes the payload as its runtime type, even if <typeparamref name="T"/> is a base type.</summary>
    /// <exception cref="InvalidOperationException">
    /// The JSON would lose data, for example because a member holds a derived type that no <see cref="JsonDerivedTypeAttribute"/> names.
    /// </exception>
    /// <exception cref="NotSupportedException">The JSON options have no metadata for the type.</exception>
    public ReadOnlyMemory<byte> Serialize<T>(T payload)
    {
        var (body, suspected) = Write(payload, _options.Value.Given);
        if (suspected is null) return body;
        return Write(payload, _options.Value.WithoutComputed).Problem is { } problem ? throw new InvalidOperationException(problem) : body;
    }

    /// <summary>Deserializes a JSON body. Unknown members are skipped, and missing ones keep their default values.</summary>
    /// <exception cref="JsonException">
    /// The body isn't valid JSON for <typeparamref name="T"/>, is the JSON value <c>null</c>, or belongs to another type: none of its
    /// members matches, or it lacks a constructor argument of a non-nullable reference type that has no default value.
    /// </exception>
    /// <exception cref="InvalidOperationException">The body has a value for a member that can't be set.</exception>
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

    internal static ReadOnlyMemory<byte> Serialize<T>(T payload, JsonTypeInfo<T> typeInfo) =>
        Of(typeInfo)?.Serialize(payload) ?? JsonSerializer.SerializeToUtf8Bytes(payload, typeInfo);

    internal static T Deserialize<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> typeInfo) =>
        Of(typeInfo) is { } serializer ? serializer.Deserialize<T>(body) : Read(body, typeInfo);

    internal void Check<T>()
    {
        if (ReadableTypes.ProblemOf(TypeInfo<T>(_options.Value.Given)) is { } problem)
            throw new InvalidOperationException($"a handler can't receive {PayloadMembers.NameOf(typeof(T))}, because {problem}");
    }

    /// <summary>Null: the application has built this description by hand, so it is followed exactly.</summary>
    private static JsonPayloadSerializer? Of(JsonTypeInfo info) =>
        info.Options.IsReadOnly && info.Options.TryGetTypeInfo(info.Type, out var usual) && usual == info
            ? OfTypeInfos.GetValue(info.Options, static options =>
                options.TypeInfoResolver is JsonSerializerContext context && context.Options == options ? new(context) : new(options))
            : null;

    private static JsonSerializerOptions WithUsualNames(JsonSerializerOptions options) =>
        options.PropertyNamingPolicy is null ? new(options) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase } : options;

    private static (byte[] Body, string? Problem) Write<T>(T payload, JsonSerializerOptions options) => DerivedValues.Write(
        payload, typeof(T).IsValueType || payload is null ? TypeInfo<T>(options) : WriterOf(typeof(T), payload.GetType(), options));

    /// <summary>System.Text.Json by itself writes only the members of the declared type.</summary>
    private static JsonTypeInfo WriterOf(Type declared, Type actual, JsonSerializerOptions options)
    {
        if (declared != actual && PayloadMembers.WithoutProxy(actual) is var proxied && proxied != actual)
        {
            // The proxy of an interface has no class of the application.
            var hasClass = proxied != typeof(object) && proxied.IsAssignableTo(declared);
            if (hasClass) return WriterOf(declared == typeof(object) ? proxied : declared, proxied, options);
        }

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

    private static T Read<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> typeInfo)
    {
        try
        {
            var payload = JsonSerializer.Deserialize(body.Span, typeInfo)
                ?? throw new JsonException($"the body is null, not a {typeof(T).Name}");
            MemberNames.Check(body.Span, typeInfo);
            return payload;
        }
        catch (JsonException e) when (e.Message.Contains("missing required properties", StringComparison.Ordinal))
        {
            const string Remedy = "If senders may leave a member out, give it a default value in the constructor, and don't require it";
            throw new JsonException($"{e.Message.TrimEnd('.')}. {Remedy}", e.Path, e.LineNumber, e.BytePositionInLine, e);
        }
        catch (NotSupportedException e) when (ReadableTypes.ProblemOf(typeInfo) is { } problem)
        {
            throw new NotSupportedException(problem, e);
        }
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
    /// last are needed for a naming policy such as snake_case, which changes more than the case. Writing without computed properties
    /// shows whether a loss concerns stored data.
    /// </summary>
    private sealed record Variants(
        JsonSerializerOptions Given, JsonSerializerOptions AnyCase, JsonSerializerOptions[] Exact, JsonSerializerOptions WithoutComputed)
    {
        public static Variants Of(JsonSerializerOptions options, bool mayReflect)
        {
            var contracts = new PayloadContracts(options.TypeInfoResolver ?? Reflection(), mayReflect);
            var given = new JsonSerializerOptions(options) { TypeInfoResolver = contracts, IncludeFields = true };
            var anyCase = new JsonSerializerOptions(given) { PropertyNameCaseInsensitive = true };
            var own = new JsonSerializerOptions(anyCase) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };
            JsonSerializerOptions[] exact = given.PropertyNamingPolicy is null || given.PropertyNamingPolicy == JsonNamingPolicy.CamelCase
                ? []
                : [own, new(own) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase }];
            var stored = new JsonSerializerOptions(given) { TypeInfoResolver = contracts.WithAddedModifier(DerivedValues.SkipComputed) };
            // Only options that can't change any more keep what they know of a type.
            foreach (var each in (JsonSerializerOptions[])[given, anyCase, stored, .. exact]) each.MakeReadOnly();
            return new(given, anyCase, exact, stored);
        }

        /// <summary>Trimmed programs have no reflection for JSON, and so no type is known.</summary>
        [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Programs with this reflection aren't trimmed.")]
        [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Programs with this reflection compile at run time.")]
        private static IJsonTypeInfoResolver Reflection() =>
            JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : JsonTypeInfoResolver.Combine();
    }
}
