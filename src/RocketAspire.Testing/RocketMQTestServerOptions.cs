using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Testing;

/// <summary>
/// Configures a <see cref="RocketMQTestServer"/>. The default is one name server and one broker.
/// <see cref="RocketMQTestServer.StartAsync"/> validates the values.
/// </summary>
public sealed record RocketMQTestServerOptions
{
    private readonly int? _aclVersion;

    /// <summary>
    /// The number of masters, named <c>broker-a</c>, <c>broker-b</c> and so on. The default is 1. A server has at most 9 brokers, including
    /// slaves.
    /// </summary>
    public int Masters { get; init; } = 1;

    /// <summary>
    /// The number of slaves of each master, named <c>broker-a-s</c>, <c>broker-a-s2</c> and so on. The default is 0. With slaves, a master
    /// acknowledges a message only after one of them has it.
    /// </summary>
    public int SlavesPerMaster { get; init; }

    /// <summary>
    /// The size of a DLedger group, whose brokers elect a leader: 3, 5 or 7. They are named <c>broker-a-n0</c>, <c>broker-a-n1</c> and so
    /// on. The default is 0, for no such group. It can't be combined with <see cref="Masters"/> or <see cref="SlavesPerMaster"/>.
    /// </summary>
    public int DLedgerNodes { get; init; }

    /// <summary>
    /// The folder in which the brokers store their data. It is kept for the next server, and only one server can use it at a time. The
    /// default is a temporary folder that is deleted when the server is disposed of.
    /// </summary>
    public string? Folder { get; init; }

    /// <summary>The name server's port. The brokers use ports up to 49 above it. The default is 0, which selects free ports.</summary>
    public int Port { get; init; }

    /// <summary>
    /// The accounts with which clients must sign their requests. By default there are none, and every client may do everything.
    /// </summary>
    public IReadOnlyList<RocketMQTestAccount> Accounts { get; init; } = [];

    /// <summary>
    /// The version of RocketMQ's access control that enforces <see cref="Accounts"/>: 1 (since release 4.4) or 2 (since 5.3). The default
    /// is 1, or 2 when <see cref="BehaveLike"/> is 5.3 or 5.5.
    /// </summary>
    public int AclVersion
    {
        get => _aclVersion ?? (ImitatedRelease.Find(BehaveLike)?.Has(AuthConf.AuthenticationEnabled) == true ? 2 : 1);
        init => _aclVersion = value;
    }

    /// <summary>
    /// Whether the nodes accept only TLS connections. Clients can trust the certificate at
    /// <see cref="RocketMQTestServer.CertificatePath"/>. The default is false.
    /// </summary>
    public bool UseTls { get; init; }

    /// <summary>
    /// The Apache RocketMQ release to imitate: <c>4.9</c>, <c>5.3</c> or <c>5.5</c>. The nodes use its defaults and limits, and reject what
    /// it rejects. By default they accept whatever any release accepts.
    /// </summary>
    public string? BehaveLike { get; init; }

    /// <summary>
    /// Whether brokers create unknown topics and consumer groups on first use. The default is true. If it is false, they reject them, as
    /// Apache's proxy and cloud services do, and the test must call <c>CreateTopicAsync</c> and <c>CreateGroupAsync</c>.
    /// </summary>
    public bool AutoCreation { get; init; } = true;

    /// <summary>
    /// A YAML file, in the format of <c>rocketmq export</c>, whose topics and groups are created at startup. Its accounts are ignored; use
    /// <see cref="Accounts"/>. A relative path starts in the current directory. By default no file is loaded.
    /// </summary>
    public string? TopicsFile { get; init; }

    /// <summary>
    /// The namespace that the clients under test use. The server's methods prefix topic and group names with it. The default is none.
    /// </summary>
    public string? Namespace { get; init; }

    /// <summary>
    /// Receives the nodes' logs, with one category for each node, such as <c>RocketAspire.Testing.broker-a</c>. By default the logs go only
    /// to <see cref="RocketMQTestServer.LogTail"/>.
    /// </summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>
    /// Additional <c>broker.conf</c> settings for all brokers, such as <c>messageDelayLevel</c>. The default is none. The server ignores
    /// <c>brokerName</c>, <c>listenPort</c>, <c>namesrvAddr</c> and <c>storePathRootDir</c>, because it sets them itself.
    /// </summary>
    public IReadOnlyDictionary<string, string> BrokerSettings { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// How long a receiver or another client in pop mode may hold an unacknowledged message before the server's methods count it as waiting
    /// for a retry. The default is 1 second.
    /// </summary>
    /// <remarks>
    /// This time doesn't apply to handlers of <c>RocketAspire.Client</c> in this process, and it restarts when a receiver in this process
    /// renews the message. When any other client renews a message, it counts as waiting for a retry at once.
    /// </remarks>
    public TimeSpan PopHandlerTime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The timeout of the server's startup, and of its <c>Wait</c> methods unless a call passes its own. The default is 10 seconds.
    /// </summary>
    public TimeSpan WaitTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The release that <see cref="BehaveLike"/> or <see cref="BrokerSettings"/> names; null: none.</summary>
    internal ImitatedRelease? FindRelease()
    {
        var key = BrokerConf.BehaveLike;
        var setting = BrokerSettings.GetValueOrDefault(key.Name);
        if (BehaveLike is not { } name) return key.Parse(setting);
        if (key.Check(name) is { } wrong) throw new RocketMQTestServerException($"RocketMQTestServerOptions.BehaveLike: {wrong}.");
        return setting is null || setting == name
            ? key.Parse(name)
            : throw new RocketMQTestServerException(
                $"RocketMQTestServerOptions.BehaveLike is {name}, but BrokerSettings has {key.Name}={setting}. Remove one of them.");
    }
}
