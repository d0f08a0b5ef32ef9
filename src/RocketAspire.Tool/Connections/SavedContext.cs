using System.Text.Json.Serialization;

namespace RocketAspire.Tool.Connections;

/// <summary>How to reach one cluster, as the file of contexts keeps it.</summary>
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

    /// <inheritdoc cref="ConnectionChoice.TrustsAny"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TrustAny { get; init; }
}

/// <summary>All contexts of a user.</summary>
internal sealed record SavedContexts
{
    /// <summary>The one that commands use when nothing else names a cluster; null: none.</summary>
    public string? Current { get; init; }

    public SortedDictionary<string, SavedContext> Contexts { get; init; } = new(StringComparer.Ordinal);
}

[JsonSourceGenerationOptions(
    WriteIndented = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(SavedContexts))]
internal sealed partial class SavedContextsJson : JsonSerializerContext;
