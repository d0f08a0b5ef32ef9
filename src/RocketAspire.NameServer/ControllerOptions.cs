using RocketAspire.Protocol.Config;

namespace RocketAspire.NameServer;

/// <summary>The controller inside a name server: enableControllerInNamesrv and the settings beside it.</summary>
internal sealed record ControllerOptions
{
    /// <summary>controllerDLegerGroup.</summary>
    public required string Group { get; init; }

    /// <summary>controllerDLegerSelfId, one of <see cref="Peers"/>.</summary>
    public required string SelfId { get; init; }

    /// <summary>controllerDLegerPeers: all controllers, this one among them, in the same order on each.</summary>
    public required IReadOnlyList<ControllerPeer> Peers { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Pairs =>
        [
            NameServerConf.ControllerDLegerGroup.With(Group),
            NameServerConf.ControllerDLegerPeers.With(string.Join(';', Peers.Select(static peer => $"{peer.Id}-{peer.Address}"))),
            NameServerConf.ControllerDLegerSelfId.With(SelfId),
        ];

    public ControllerPeer Self => Peers.First(peer => peer.Id == SelfId);

    /// <summary>Null without a controller, and with the problem when its settings can't work.</summary>
    /// <param name="problem">One line that names the setting, or null.</param>
    public static ControllerOptions? Read(IReadOnlyDictionary<string, string> settings, out string? problem)
    {
        problem = null;
        if (!NameServerConf.EnableControllerInNamesrv.Parse(Of(NameServerConf.EnableControllerInNamesrv))) return null;
        BrokerConfKey[] needed =
            [NameServerConf.ControllerDLegerGroup, NameServerConf.ControllerDLegerPeers, NameServerConf.ControllerDLegerSelfId];
        if (Array.Find(needed, key => string.IsNullOrWhiteSpace(Of(key))) is { } missing)
        {
            problem = $"{missing.Name}: must be set beside enableControllerInNamesrv";
            return null;
        }

        var self = Of(NameServerConf.ControllerDLegerSelfId)!;
        var peers = PeerList
            .Read(Of(NameServerConf.ControllerDLegerPeers)!)
            .Select(static peer => new ControllerPeer(peer.Id, peer.Host, peer.Port))
            .ToList();
        if (peers.Exists(peer => peer.Id == self && peer.Port is > 0 and <= ushort.MaxValue))
            return new ControllerOptions { Group = Of(NameServerConf.ControllerDLegerGroup)!, SelfId = self, Peers = peers };
        problem = $"controllerDLegerSelfId = {self}: not among controllerDLegerPeers (write n0-ip:port;n1-ip:port)";
        return null;

        string? Of(BrokerConfKey key) => settings.GetValueOrDefault(key.Name);
    }
}

internal sealed record ControllerPeer(string Id, string Host, int Port)
{
    /// <summary><c>ip:port</c>.</summary>
    public string Address => $"{Host}:{Port}";
}
