using System.Net;
using System.Net.Sockets;

namespace RocketAspire.Broker.AclV2;

[Flags]
internal enum AclV2Actions : byte
{
    None = 0,
    Pub = 1,
    Sub = 2,
    Create = 4,
    Update = 8,
    Delete = 16,
    Get = 32,
    List = 64,
    All = Pub | Sub | Create | Update | Delete | Get | List,
}

internal sealed class AclV2Entry(PolicyEntryInfo info, AclV2Resource resource, AclV2Actions actions, IPNetwork[] sources)
{
    /// <summary>The form in which it is stored and sent to tools.</summary>
    public PolicyEntryInfo Info { get; } = info;

    public AclV2Resource Resource { get; } = resource;

    public bool Denies => Info.Decision == AclInfo.Deny;

    /// <exception cref="AclV2Exception">Something in it is wrong.</exception>
    public static AclV2Entry From(PolicyEntryInfo entry)
    {
        if (AclV2Resource.Parse(entry.Resource) is not { } resource) throw new AclV2Exception("The resource is null.");
        var actions = AclV2Actions.None;
        var names = new List<string>();
        foreach (var text in entry.Actions)
        {
            if (text.Equals("Any", StringComparison.OrdinalIgnoreCase)) throw new AclV2Exception("The actions can not be Any.");
            // Unknown ones are passed over, as Apache does.
            if (
                !char.IsAsciiLetter(text.FirstOrDefault())
                || text.Contains(',')
                || !Enum.TryParse<AclV2Actions>(text, ignoreCase: true, out var action)
                || action == 0
            )
            {
                continue;
            }
            actions |= action;
            names.Add(action.ToString());
        }

        if (actions == AclV2Actions.None) throw new AclV2Exception("The actions is empty.");
        var sources = new List<IPNetwork>();
        foreach (var ip in entry.SourceIps)
        {
            if (string.IsNullOrWhiteSpace(ip)) throw new AclV2Exception("The source ip is empty.");
            sources.Add(Source(ip) ?? throw new AclV2Exception("The source ip is invalid."));
        }

        var denies = AclInfo.Deny.Equals(entry.Decision, StringComparison.OrdinalIgnoreCase);
        if (!denies && !AclInfo.Allow.Equals(entry.Decision, StringComparison.OrdinalIgnoreCase))
            throw new AclV2Exception("The decision is null or illegal.");
        return new(
            new(resource.ToString(), names, entry.SourceIps, denies ? AclInfo.Deny : AclInfo.Allow),
            resource,
            actions,
            [.. sources]
        );
    }

    /// <param name="need">What a request touches: one of its actions is enough.</param>
    /// <param name="remote">The client's address; an IPv4 address is not mapped to IPv6.</param>
    public bool Matches(AclV2Requirement need, IPAddress remote) =>
        Resource.Matches(need.Resource)
        && (actions & need.Actions) != 0
        && (sources.Length == 0 || Array.Exists(sources, source => source.Contains(remote)));

    /// <summary>An address, or a range of them in CIDR form; null when it is neither.</summary>
    private static IPNetwork? Source(string text)
    {
        var slash = text.IndexOf('/');
        var plain = slash < 0 ? text : text[..slash];
        // .NET also takes 10.1 and 010.0.0.1 for addresses.
        if (
            !IPAddress.TryParse(plain, out var address)
            || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != plain)
        )
        {
            return null;
        }
        if (slash < 0) return new IPNetwork(address, address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128);
        return IPNetwork.TryParse(text, out var range) ? range : null;
    }
}

/// <summary>What a request touches, and which actions are each enough for it.</summary>
internal readonly record struct AclV2Requirement(AclV2Resource Resource, AclV2Actions Actions);
