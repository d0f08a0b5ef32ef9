using System.Net;

namespace RocketAspire.Proxy.Access;

internal interface IAccessRules
{
    /// <summary>Why the call is refused; null when it isn't.</summary>
    /// <exception cref="Exception">The brokers that keep the accounts can't be asked, and the call is refused.</exception>
    ValueTask<string?> RefuseAsync(AccessRequest request, CancellationToken cancellationToken);
}

/// <param name="Remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
/// <param name="AccessKey">Null when the call has none.</param>
/// <param name="Signature">HMAC-SHA1, in Base64; null: there is none.</param>
/// <param name="Signed">What the signature is over.</param>
/// <param name="Needs">All have to be allowed.</param>
internal sealed record AccessRequest(
    IPAddress Remote,
    string? AccessKey,
    string? Signature,
    ReadOnlyMemory<byte> Signed,
    IReadOnlyList<AccessNeed> Needs
);

/// <summary>A topic or a group, and the actions on it. Where both actions are named, one must be allowed.</summary>
internal readonly record struct AccessNeed(string Name, bool IsGroup, bool Publish, bool Subscribe);
