using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations.Replicas;

/// <summary>
/// Makes a broker of Apache put off the retries of popped messages, which it would drop while it refuses writes. With a negative time
/// limit, its scan for due retries ends before the first one, and later continues there.
/// </summary>
internal sealed class RetryPause(string address, long original, Func<string, string?> setting)
    : TemporarySetting(address, Key, original, -original)
{
    public const string Key = "reviveScanTime";

    /// <summary>A scan that has begun before the pause waits 4 s for further records, and then writes its retries.</summary>
    public static readonly TimeSpan ForRunningScan = TimeSpan.FromSeconds(6);

    private readonly int _replicasNeeded = SendFence.ReplicasNeeded(setting);
    private readonly bool _isDLedger = setting(BrokerConf.EnableDLegerCommitLog.Name) == "true";

    public override string Effect => "retries no popped message while it leads";

    public string Remedy => $"once it takes messages or is a slave, run {RestoreCommand}";

    /// <summary>For a pause that may not end yet.</summary>
    public string Warning => $"{Address} {Effect}; {Remedy}";

    /// <param name="setting">Gives the broker's present value for a key, which may be that of an earlier pause.</param>
    /// <returns>Null when the broker has no such scan.</returns>
    public static RetryPause? For(string address, Func<string, string?> setting) =>
        ScanTime(setting) is not 0 and var time ? new(address, Math.Abs(time), setting) : null;

    /// <returns>The pause that an earlier command has left; null when there is none.</returns>
    public static RetryPause? Find(string address, Func<string, string?> setting) => ScanTime(setting) < 0 ? For(address, setting) : null;

    /// <summary>Whether the broker confirms that it is a slave, or has enough replicas for a write.</summary>
    public Task<bool> MayEndAsync(OperationContext call) => IsTrueAsync(async () =>
    {
        // DLedger tells no replicas, and a leader without a majority soon steps down.
        if (_isDLedger) return true;
        var status = await call.Admin.Brokers.GetHaStatusAsync(Address).ConfigureAwait(false);
        return status is { IsMaster: false } || CanWrite(status);
    });

    /// <summary>Waits until the broker leads enough replicas for a write, or the limit has passed.</summary>
    public Task AwaitReplicasAsync(OperationContext call, TimeSpan limit) =>
        BecomesTrueAsync(call, limit, async () => CanWrite(await call.Admin.Brokers.GetHaStatusAsync(Address).ConfigureAwait(false)));

    private bool CanWrite(HaRuntimeInfo? status) =>
        status is { IsMaster: true } && 1 + status.Connections.Count(static slave => slave.InSync) >= _replicasNeeded;

    private static long ScanTime(Func<string, string?> setting) =>
        long.TryParse(setting(Key), CultureInfo.InvariantCulture, out var time) ? time : 0;
}
