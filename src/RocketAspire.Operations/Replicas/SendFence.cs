using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations.Replicas;

/// <summary>
/// Makes a master of Apache's controllers refuse sends, by demanding more replicas than any group has. Unlike <c>brokerPermission</c>, this
/// changes no route, so producers keep each key in its queue.
/// </summary>
/// <param name="replicasNeeded">The broker's own value.</param>
internal sealed class SendFence(string address, int replicasNeeded) : TemporarySetting(address, Key, replicasNeeded, replicasNeeded + Added)
{
    private const int Added = 1000;

    private static readonly string Key = BrokerConf.MinInSyncReplicas.Name;

    /// <summary>A master that misses the controller's notice asks for its role every 5 s.</summary>
    private static readonly TimeSpan ForDemotion = TimeSpan.FromSeconds(20);

    public override string Effect => "takes no messages while it leads";

    /// <param name="setting">Gives the broker's present value for a key.</param>
    /// <returns>The fence that an earlier command has left; null when there is none.</returns>
    public static SendFence? Find(string address, Func<string, string?> setting) =>
        BrokerConf.MinInSyncReplicas.Parse(setting(Key)) >= Added ? new(address, ReplicasNeeded(setting)) : null;

    /// <summary>How many replicas, with itself, the broker needs for a write when it has no fence.</summary>
    public static int ReplicasNeeded(Func<string, string?> setting) => BrokerConf.MinInSyncReplicas.Parse(setting(Key)) % Added;

    public static bool IsMaster(IReadOnlyDictionary<string, string> settings) =>
        BrokerConf.BrokerRole.Parse(settings.GetValueOrDefault(BrokerConf.BrokerRole.Name)) != BrokerRole.Slave;

    /// <returns>Null when the broker has become a slave; otherwise a warning with the next step.</returns>
    public async Task<string?> WhyNotDemotedAsync(OperationContext call)
    {
        var isSlave = await BecomesTrueAsync(call, ForDemotion, IsSlaveAsync).ConfigureAwait(false);
        if (isSlave) return null;
        return $"{Address} hasn't confirmed that it is a slave, and still refuses the sends that it would lose; once it is one, run "
            + RestoreCommand;

        async Task<bool> IsSlaveAsync() => !IsMaster(await call.Admin.Brokers.GetConfigAsync(Address).ConfigureAwait(false));
    }
}
