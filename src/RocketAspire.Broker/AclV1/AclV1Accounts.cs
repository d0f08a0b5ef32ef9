using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;

namespace RocketAspire.Broker.AclV1;

/// <summary>The accounts of <c>plain_acl.yml</c> for a node that isn't a broker: a proxy. Changed files count as at a broker.</summary>
internal sealed class AclV1Accounts(AclV1Store store) : IAsyncDisposable
{
    /// <exception cref="InvalidDataException">A file can't be read; one line that names it.</exception>
    public static AclV1Accounts Open(AclOptions options, TimeProvider time, ILoggerFactory loggerFactory) =>
        new(AclV1Store.Open(options, time, loggerFactory.CreateLogger<AclV1Accounts>()));

    /// <summary>Why a client is refused, in Apache's words; null when it is allowed.</summary>
    /// <param name="accessKey">Null: no account is named.</param>
    /// <param name="remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
    /// <param name="signature">HMAC-SHA1, in Base64; null: none.</param>
    /// <param name="signed">What the signature is over.</param>
    /// <param name="needs">
    /// The topics and groups that the call uses, with its actions. Where it names both publishing and subscribing, one must be allowed.
    /// </param>
    public string? Refuse(
        string? accessKey,
        IPAddress remote,
        string? signature,
        ReadOnlyMemory<byte> signed,
        IEnumerable<(string Name, bool IsGroup, bool Publish, bool Subscribe)> needs
    ) =>
        store.Rules.Refuse(
            accessKey,
            remote,
            secretKey => signature is not null && IsSigned(secretKey, signature, signed.Span),
            [
                .. needs.Select(static need => new AclV1Requirement(
                    need.Name,
                    need.IsGroup,
                    (need.Publish ? AclV1Permission.Pub : 0) | (need.Subscribe ? AclV1Permission.Sub : 0)
                )),
            ]
        );

    public ValueTask DisposeAsync() => store.DisposeAsync();

    internal static bool IsSigned(string secretKey, string signature, ReadOnlySpan<byte> signed)
    {
#pragma warning disable CA5350 // The protocol's own choice.
        var expected = Convert.ToBase64String(HMACSHA1.HashData(Encoding.UTF8.GetBytes(secretKey), signed));
#pragma warning restore CA5350
        return CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(signature));
    }
}
