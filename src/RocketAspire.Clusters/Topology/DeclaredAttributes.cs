using System.Collections.Immutable;

namespace RocketAspire.Clusters.Topology;

internal static class DeclaredAttributes
{
    /// <summary>Returns the existing attributes with the declared ones, which win.</summary>
    public static SortedDictionary<string, string> Over(
        this ImmutableSortedDictionary<string, string> declared, SortedDictionary<string, string>? existing) =>
        new(declared.Concat(existing ?? []).DistinctBy(static one => one.Key).ToDictionary(), StringComparer.Ordinal);

    /// <summary>Returns the attributes as the changes of a request: <c>+key</c>.</summary>
    public static Dictionary<string, string> Signed(this IEnumerable<KeyValuePair<string, string>> attributes) =>
        attributes.ToDictionary(static one => "+" + one.Key, static one => one.Value);
}
