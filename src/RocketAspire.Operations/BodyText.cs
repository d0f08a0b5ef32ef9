using System.Text.Unicode;

namespace RocketAspire.Operations;

internal static class BodyText
{
    /// <summary>Binary formats can be valid UTF-8, but they have control characters that texts lack.</summary>
    public static bool IsText(ReadOnlySpan<byte> body) =>
        Utf8.IsValid(body) && !body.ContainsAnyInRange<byte>(0, 8) && !body.ContainsAnyInRange<byte>(14, 26);
}
