using System.Text.Json;
using System.Text.Json.Serialization;

namespace RocketAspire.Tool.Connections;

internal sealed record SavedContext
{
    /// <summary><c>ip:port;ip:port</c>.</summary>
    public required string NameServers { get; init; }

    /// <summary>One of several clusters on these name servers; null: all.</summary>
    public string? Cluster { get; init; }

    public string? AccessKey { get; init; }

    public string? SecretKey { get; init; }

    public bool Tls { get; init; }

    /// <summary>A PEM file with the roots that nodes' certificates lead to; null: the system's roots.</summary>
    public string? TrustedRoots { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TrustAny { get; init; }
}

internal sealed record SavedContexts
{
    /// <summary>The one that commands use when nothing else names a cluster; null: none.</summary>
    public string? Current { get; init; }

    /// <remarks>With <c>init</c>, the generated reader would lose the default value.</remarks>
    public SortedDictionary<string, SavedContext> Contexts { get; set; } = new(StringComparer.Ordinal);
}

[JsonSourceGenerationOptions(
    WriteIndented = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    PropertyNameCaseInsensitive = true,
    ReadCommentHandling = JsonCommentHandling.Skip,
    AllowTrailingCommas = true,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(SavedContexts))]
internal sealed partial class SavedContextsJson : JsonSerializerContext;
