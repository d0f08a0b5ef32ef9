using System.Globalization;
using System.Resources;

namespace RocketAspire.Console.Text;

/// <summary>
/// Both are neutral resources of this assembly. With invariant globalization .NET creates no culture for Chinese, so it would never find
/// a satellite assembly. Resource files hold no two names that differ only in letter case; lookups therefore ignore case.
/// </summary>
internal static class Translations
{
    private static readonly ResourceManager Chinese = Open(nameof(Chinese));
    private static readonly ResourceManager English = Open(nameof(English));

    /// <param name="english">The English text, or the name of an enumeration's member.</param>
    /// <param name="language"><c>en</c> or <c>zh</c>.</param>
    /// <returns>Null when the language has no entry of this name.</returns>
    public static string? Find(string english, string language) =>
        (language == "zh" ? Chinese : English).GetString(english, CultureInfo.InvariantCulture);

    private static ResourceManager Open(string file) =>
        new($"{typeof(Translations).Namespace}.{file}", typeof(Translations).Assembly) { IgnoreCase = true };
}
