using System.Diagnostics.CodeAnalysis;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>
/// The revision of a container that carries its files ends with a mark. So a rolling restart replaces a container that still mounts them,
/// and a deployment sees that it needn't wait for that restart.
/// </summary>
internal static class Revisions
{
    public const string Carried = "-carried";

    public static bool IsCarried([NotNullWhen(true)] string? revision) => revision?.EndsWith(Carried, StringComparison.Ordinal) == true;

    public static string? WithoutMark(string? revision) => IsCarried(revision) ? revision[..^Carried.Length] : revision;

    /// <summary>Whether two nodes read the same, wherever they have their files.</summary>
    public static bool AreAlike(string? one, string? other) => WithoutMark(one) == WithoutMark(other);
}
