using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>The state that a controller reports for itself and its group. Controllers elect the masters of broker groups.</summary>
public sealed record ControllerStatus
{
    /// <summary>The controller that answered, as <c>ip:port</c>.</summary>
    public required string Address { get; init; }

    /// <summary>The name of the controllers' group.</summary>
    public required string Group { get; init; }

    /// <summary>
    /// Whether this controller is the leader. Of Apache's controllers, only the leader answers queries about replicas and makes changes.
    /// </summary>
    public required bool IsLeader { get; init; }

    /// <summary>The leader's address, or null while the controllers have no leader.</summary>
    public string? LeaderAddress { get; init; }

    /// <summary>All controllers of the group.</summary>
    public IReadOnlyList<ControllerMember> Members { get; init; } = [];

    internal static ControllerStatus Read(string address, RemotingCommand answer) => new()
    {
        Address = address,
        Group = answer.ExtFields["group"] ?? "",
        IsLeader = answer.ExtFields.GetBoolean("isLeader", false),
        LeaderAddress = answer.ExtFields["controllerLeaderAddress"] is { Length: > 0 } leader ? leader : null,
        Members =
        [
            .. (answer.ExtFields["peers"] ?? "")
                .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(ControllerMember.Read),
        ],
    };
}

/// <summary>One member of a controller group.</summary>
/// <param name="Id">The controller's <c>controllerDLegerSelfId</c>, or null if the controllers use JRaft.</param>
/// <param name="Address">The controller's address as <c>ip:port</c>.</param>
public sealed record ControllerMember(string? Id, string Address)
{
    /// <summary>Reads <c>n0:ip:port</c> and <c>ip:port</c>.</summary>
    internal static ControllerMember Read(string text)
    {
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        // An IPv6 address has colons of its own, in brackets.
        var hasId = colon > 0 && colon != text.LastIndexOf(':') && text[0] != '[';
        return hasId ? new(text[..colon], text[(colon + 1)..]) : new(null, text);
    }
}
