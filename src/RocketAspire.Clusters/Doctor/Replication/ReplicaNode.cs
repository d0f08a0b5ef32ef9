using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <param name="Address">Where this machine reaches it.</param>
/// <param name="Runtime">Its runtime information; empty when it didn't tell.</param>
internal sealed record ReplicaNode(BrokerNode Node, string Address, string Registered, IReadOnlyDictionary<string, string> Runtime)
{
    /// <summary>The time of a mapped file can be older than its last write.</summary>
    private static readonly TimeSpan ExpiryMargin = TimeSpan.FromMinutes(10);

    /// <summary>Apache's DLedger writes a header of this size before each message.</summary>
    private const int EntryHeaderBytes = 48;

    public string Name => Node.Name;

    public string? Folder { get; init; }

    public RecoveryAdvice Advice => new(Name, Folder);

    /// <summary>Where its log ends, in bytes; null when it didn't tell.</summary>
    public long? LogEnd => Runtime.LogEnd;

    /// <summary>Where its log begins, in bytes; null when it didn't tell.</summary>
    public long? LogStart => Runtime.LogStart;

    public ApacheRelease? Release => Runtime.Release;

    public bool IsRepaired { get; init; }

    public bool AsksForAccount => Node.HasUsers || Node.Settings.Get(BrokerConf.AclEnable);

    /// <summary>Whether it still runs without the accounts that its settings have.</summary>
    public bool AwaitsAccounts { get; init; }

    /// <summary>For a broker that no record describes.</summary>
    public static async Task<ReplicaNode> ReadAsync(string name, string address, RocketMQConnection connection, CancellationToken token)
    {
        var setup = await BrokerSetup.ReadAsync(connection, address, token).ConfigureAwait(false);
        var runtime = await BrokerRuntime.ReadAsync(connection, address, token).ConfigureAwait(false);
        return new(new(name, address[..address.LastIndexOf(':')], PropertiesFile.From(setup.Settings)), address, address, runtime)
        {
            IsRepaired = OffsetsRepairState.IsAppliedIn(setup.Settings),
        };
    }

    /// <summary>Where the first message of a file of its log begins.</summary>
    public long FirstRecordOfFile(long start) => Node.IsDLedger && !Runtime.DeclaresCapabilities ? start + EntryHeaderBytes : start;

    /// <summary>Whether a message of that store time may have left this node's retention, by age or by size.</summary>
    /// <param name="time">Stands in when the node didn't tell its own time.</param>
    public bool MayHaveDeleted(long storedAtMs, TimeProvider time)
    {
        // The engine's nodes apply their size limit at different moments. Apache's brokers ignore the setting.
        var sizeLimit = Node.Settings.Get(BrokerConf.CommitLogSizeLimit);
        var limitsSize = sizeLimit > 0 && Runtime.DeclaresCapabilities;
        if (limitsSize && LogEnd > sizeLimit) return true;

        var now = BrokerClock.Of(Runtime) ?? time.GetUtcNow();
        var ageMs = (now + ExpiryMargin).ToUnixTimeMilliseconds() - storedAtMs;
        return ageMs >= Node.Settings.Get(BrokerConf.FileReservedTime) * TimeSpan.MillisecondsPerHour;
    }

    /// <summary>Whether its release has the defect. The engine names a release too, and has only the defects that it imitates.</summary>
    public bool Has(ReleaseDefect defect) =>
        Release is { } release && defect.Affects(release) && (defect.IsImitated || !Runtime.DeclaresCapabilities);
}
