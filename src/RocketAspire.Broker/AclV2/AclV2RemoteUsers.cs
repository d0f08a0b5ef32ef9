using System.Collections.Concurrent;
using System.Net;
using RocketAspire.Broker.AclV1;

namespace RocketAspire.Broker.AclV2;

/// <summary>
/// A proxy's cache of the users and policies that brokers keep. It asks a broker for each user, and again when the entry is old.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/metadata/ClusterMetadataService.java
/// </remarks>
/// <param name="ask">Asks a broker for a user and its policies; null: there is none of that name.</param>
internal sealed class AclV2RemoteUsers(
    Func<string, Task<(UserInfo User, AclInfo? Policies)?>> ask,
    bool authentication,
    bool authorization,
    TimeProvider time
)
{
    // Apache's userCacheMaxNum: clients that make names up must not fill the memory.
    private const int Most = 20_000;

    private readonly ConcurrentDictionary<string, Known> _known = new(StringComparer.Ordinal);

    /// <summary>How old an answer may be.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Why a user is refused, in Apache's words; null when it is allowed.</summary>
    /// <param name="name">Null: no user is named.</param>
    /// <param name="remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
    /// <param name="signature">HMAC-SHA1, in Base64; null: none.</param>
    /// <param name="signed">What the signature is over.</param>
    /// <param name="needs">
    /// The topics and groups that the call uses, with its actions. Where it names both publishing and subscribing, one must be allowed.
    /// </param>
    /// <exception cref="Exception">What <c>ask</c> throws, when nothing is known of the user yet.</exception>
    public async ValueTask<string?> RefuseAsync(
        string? name,
        IPAddress remote,
        string? signature,
        ReadOnlyMemory<byte> signed,
        IEnumerable<(string Name, bool IsGroup, bool Publish, bool Subscribe)> needs
    )
    {
        if (string.IsNullOrEmpty(name)) return AclV2Decision.Unknown(name, null);
        var (user, policies) = await FindAsync(name).ConfigureAwait(false);
        if (authentication)
        {
            if (AclV2Decision.Unknown(name, user) is { } unknown) return unknown;
            if (signature is null || !AclV1Accounts.IsSigned(user!.Password, signature, signed.Span)) return AclV2Decision.WrongSignature;
        }

        return authorization ? AclV2Decision.Forbidden(name, user, policies, needs.Select(Need), remote) : null;
    }

    private static AclV2Requirement Need((string Name, bool IsGroup, bool Publish, bool Subscribe) need) =>
        new(
            need.IsGroup ? AclV2Resource.Group(need.Name) : AclV2Resource.Topic(need.Name),
            (need.Publish ? AclV2Actions.Pub : 0) | (need.Subscribe ? AclV2Actions.Sub : 0)
        );

    private async ValueTask<(AclV2User? User, AclV2Policies Policies)> FindAsync(string name)
    {
        var now = time.GetTimestamp();
        _known.TryGetValue(name, out var old);
        if (old is not null && time.GetElapsedTime(old.At, now) < MaxAge) return await old.Answer.ConfigureAwait(false);
        if (_known.Count >= Most) _known.Clear();
        // Callers that come meanwhile wait for the same answer.
        var next = new Known(AskAsync(name), now);
        _known[name] = next;
        try
        {
            return await next.Answer.ConfigureAwait(false);
        }
        catch (Exception) when (old is { Answer.IsCompletedSuccessfully: true })
        {
            // The cached answer stays valid while no broker can be asked. The next caller asks again.
            _known.TryUpdate(name, old, next);
            return await old.Answer.ConfigureAwait(false);
        }
        catch
        {
            _known.TryRemove(new(name, next));
            throw;
        }
    }

    private async Task<(AclV2User? User, AclV2Policies Policies)> AskAsync(string name)
    {
        if (await ask(name).ConfigureAwait(false) is not { } found) return (null, AclV2Policies.None);
        return (
            AclV2User.From(found.User),
            found.Policies is { Policies.Count: > 0 } acl ? AclV2Policies.None.With(acl.Policies) : AclV2Policies.None
        );
    }

    private sealed record Known(Task<(AclV2User? User, AclV2Policies Policies)> Answer, long At);
}
