using System.Security.Cryptography;
using System.Text;

namespace RocketAspire.Operations;

internal static class ShortHash
{
    /// <summary>16 hexadecimal digits that stand for a text. Stored files have them in their names, so they must not change.</summary>
    public static string Of(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 8));
}
