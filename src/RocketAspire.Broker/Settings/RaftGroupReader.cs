using RocketAspire.Protocol.Config;

namespace RocketAspire.Broker.Settings;

/// <summary>Reads the settings of a node whose group elects its leader out of its broker.conf.</summary>
internal static class RaftGroupReader
{
    /// <summary>
    /// Null without enableDLegerCommitLog, or enableControllerMode with dLegerPeers, and with the problem when the settings can't work.
    /// </summary>
    public static RaftGroupOptions? Read(BrokerSettings settings, out string? problem)
    {
        problem = null;
        var isDLedger = settings.Get(BrokerConf.EnableDLegerCommitLog);
        if (!isDLedger)
        {
            if (!settings.Get(BrokerConf.EnableControllerMode)) return null;
            if (!settings.IsSet(BrokerConf.DLegerPeers)) return WithoutPeers(settings, out problem);
        }

        foreach (var key in (BrokerConfKey<string>[])[BrokerConf.DLegerGroup, BrokerConf.DLegerPeers, BrokerConf.DLegerSelfId])
        {
            if (Text(settings, key).Length == 0)
                return Fail(out problem, key, isDLedger ? "must be set on a DLedger node" : "must be set beside dLegerPeers");
        }

        if (RaftPeer.ParseAll(Text(settings, BrokerConf.DLegerPeers), out var wrongPeers) is not { } peers)
            return Fail(out problem, BrokerConf.DLegerPeers, wrongPeers!);
        var self = Text(settings, BrokerConf.DLegerSelfId);
        if (!peers.Exists(peer => peer.Id == self)) return Fail(out problem, BrokerConf.DLegerSelfId, $"'{self}' is not among dLegerPeers");
        var preferred = Text(settings, BrokerConf.PreferredLeaderId);
        if (preferred.Length > 0 && !peers.Exists(peer => peer.Id == preferred))
            return Fail(out problem, BrokerConf.PreferredLeaderId, $"'{preferred}' is not among dLegerPeers");
        var timeoutMs = settings.Get(BrokerConf.ElectionTimeoutMillis);
        var controllers = Text(settings, BrokerConf.ControllerAddr)
            .Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return new RaftGroupOptions
        {
            Group = Text(settings, BrokerConf.DLegerGroup),
            SelfId = self,
            Peers = peers,
            ElectionTimeoutMs = (timeoutMs, 2 * timeoutMs),
            IsControlled = !isDLedger,
            Controllers = isDLedger ? [] : [.. controllers.Distinct()],
            PreferredLeaderId = preferred.Length > 0 ? preferred : null,
        };
    }

    /// <summary>
    /// Reads a file for Apache's brokers, which learn their group from the controllers. A file that sets a role keeps running in that role.
    /// </summary>
    private static RaftGroupOptions? WithoutPeers(BrokerSettings settings, out string? problem)
    {
        problem = null;
        return settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave && settings.Get(BrokerConf.BrokerId) <= 0
            ? Fail(out problem, BrokerConf.DLegerPeers, "must be set beside enableControllerMode: brokers of this engine elect their master")
            : null;
    }

    private static string Text(BrokerSettings settings, BrokerConfKey<string> key) => settings.IsSet(key) ? settings.Get(key).Trim() : "";

    private static RaftGroupOptions? Fail(out string? problem, BrokerConfKey key, string what)
    {
        problem = $"{key.Name}: {what}";
        return null;
    }
}
