using System.Collections.Concurrent;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Clients;

internal sealed class ClientSession(string clientId, DateTimeOffset since)
{
    private readonly ConcurrentDictionary<string, byte> _transactionTopics = new(StringComparer.Ordinal);
    private volatile Settings _settings = new();
    private volatile TelemetryStream? _stream;
    private Settings? _repeat;
    private long _seenAt;

    public string ClientId => clientId;

    public DateTimeOffset Since => since;

    /// <summary><c>ip:port</c> of its telemetry stream.</summary>
    public string RemoteAddress { get; set; } = "";

    public string Language { get; set; } = "OTHER";

    public string ClientVersion { get; set; } = "";

    /// <summary>The settings that the client asked for; <see cref="SettingsMerger"/> computes the effective ones.</summary>
    public Settings Settings
    {
        get => _settings;
        set => _settings = value;
    }

    /// <summary>What it reads when it reads lite topics.</summary>
    public LiteSession Lite { get; } = new();

    /// <summary>Null: there is none open.</summary>
    public TelemetryStream? Stream => _stream;

    /// <summary>Timestamp of the clock at the last sign of life.</summary>
    public long SeenAt => Volatile.Read(ref _seenAt);

    public ICollection<string> TransactionTopics => _transactionTopics.Keys;

    public void Seen(long timestamp) => Volatile.Write(ref _seenAt, timestamp);

    /// <summary>The latest stream counts: a client opens a new one when it believes that the old one is dead.</summary>
    public void Attach(TelemetryStream stream) => _stream = stream;

    public void Detach(TelemetryStream stream) => Interlocked.CompareExchange(ref _stream, null, stream);

    /// <summary>Notes that the effective settings were sent. A producer of several topics gets them a second time.</summary>
    /// <remarks>
    /// Apache's client for Node.js queries its topics' routes one by one, and waits for settings only afterwards. If they came earlier, it
    /// waits five minutes until it asks again. Sending them again at its first heartbeat cuts that to ten seconds.
    /// </remarks>
    public void SettingsSent(Settings settings) => Volatile.Write(ref _repeat, settings.Publishing?.Topics.Count > 1 ? settings : null);

    /// <summary>The settings to send again; null when there are none, or they were taken already.</summary>
    public Settings? TakeRepeat() => Interlocked.Exchange(ref _repeat, null);

    /// <summary>False when that was known.</summary>
    public bool AddTransactionTopic(string topic) => _transactionTopics.TryAdd(topic, 0);

    public bool HasTransactionTopic(string topic) => _transactionTopics.ContainsKey(topic);
}
