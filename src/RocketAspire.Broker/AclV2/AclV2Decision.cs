using System.Net;

namespace RocketAspire.Broker.AclV2;

/// <summary>Why a user is refused, in Apache's words; null when it is allowed.</summary>
/// <remarks>
/// Sources: DefaultAuthenticationHandler, UserAuthorizationHandler and AclAuthorizationHandler of
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3/auth
/// </remarks>
internal static class AclV2Decision
{
    public const string WrongSignature = "check signature failed.";

    /// <param name="user">The user; null when there is none of that name.</param>
    public static string? Unknown(string? name, AclV2User? user)
    {
        if (string.IsNullOrEmpty(name)) return "username cannot be null.";
        if (user is null) return $"User:{name} is not found.";
        return user.IsDisabled ? $"User:{name} is disabled." : null;
    }

    /// <param name="user">The user; null when there is none of that name.</param>
    /// <param name="needs">What the request touches: all has to be allowed.</param>
    /// <param name="remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
    public static string? Forbidden(
        string name, AclV2User? user, AclV2Policies policies, IEnumerable<AclV2Requirement> needs, IPAddress remote)
    {
        if (user is null) return $"User:{name} not found.";
        if (user.IsDisabled) return $"User:{name} is disabled.";
        if (user.IsSuper) return null;
        foreach (var need in needs)
        {
            var entry = policies.Find(need, remote);
            if (entry is null) return NoPolicy(name, need.Resource, remote);
            if (entry.Denies) return Text(name, need.Resource, remote, "the decision is deny.");
        }

        return null;
    }

    public static string NoPolicy(string? name, AclV2Resource resource, IPAddress remote) =>
        Text(name, resource, remote, "no matched policies.");

    private static string Text(string? name, AclV2Resource resource, IPAddress remote, string why) =>
        $"{AclInfo.UserPrefix}{name} has no permission to access {resource} from {remote}, {why}";
}
