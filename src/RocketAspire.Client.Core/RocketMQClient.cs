using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Callbacks;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Liveness;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Routing;
using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>
/// Holds the connections, topic routes and heartbeats that producers and consumers use. By default, each producer and consumer creates its
/// own client. Several can share one through <see cref="RocketMQEndpointOptions.Client"/> if their groups differ.
/// </summary>
public sealed class RocketMQClient : IAsyncDisposable
{
    private int _disposed;

    /// <summary>Creates a client that producers and consumers can share. Dispose it after them.</summary>
    /// <param name="options">The name server addresses, timeouts and credentials.</param>
    /// <param name="loggerFactory">Creates the loggers. By default, nothing is logged.</param>
    /// <exception cref="ArgumentException">The options contain no name server.</exception>
    public RocketMQClient(RocketMQClientOptions options, ILoggerFactory? loggerFactory = null)
    {
        LoggerFactory = SafeLoggerFactory.Of(loggerFactory ?? NullLoggerFactory.Instance);
        var logger = LoggerFactory.CreateLogger<RocketMQClient>();
        ClientId = CreateId(options.InstanceName);
        Groups = new ClientGroups();
        Replies = new PendingReplies(options.Time);
        Ids = new UniqueKeyGenerator(options.Time);
        IRequestProcessor[] callbacks = [.. new BrokerCallbacks(Groups, Replies, logger).Processors];
        Connection = new RocketMQConnection(options, LoggerFactory, callbacks);
        NamespaceOfAddress = Namespaces.OfInstance(options.NameServers[0]);
        Routes = new TopicRoutes(Connection, logger);
        Heartbeats = new Heartbeats(Connection, Routes, Groups, ClientId, logger);
        SilentBrokers = new SilentBrokerWatch(Connection, Routes, () => Groups.Describe(ClientId).Encode(), Heartbeats.Running, logger);
        Heartbeats.Start();
        SilentBrokers.Start();
    }

    /// <summary>
    /// The id under which brokers and tools list this client. Its format is <c>address@process#time</c>, or <c>address@name</c> with an
    /// instance name.
    /// </summary>
    public string ClientId { get; }

    /// <summary>The client's connection to the cluster. Pass it to <see cref="RocketMQAdmin"/> to share it with an admin client.</summary>
    public RocketMQConnection Connection { get; }

    /// <summary>A unique number that distinguishes clients with the same id.</summary>
    internal string Number { get; } = Guid.NewGuid().ToString("N");

    /// <inheritdoc cref="Namespaces.OfInstance"/>
    internal string? NamespaceOfAddress { get; }

    internal ClientScope? Scope { get; } = ClientScope.Current;

    /// <summary>For waits that must end also while <see cref="Time"/> stands still.</summary>
    internal TimeProvider SystemTime { get; } = SystemClock.Current;

    internal ILoggerFactory LoggerFactory { get; }

    internal TopicRoutes Routes { get; }

    internal ProbeLimit Probes { get; } = new();

    internal Heartbeats Heartbeats { get; }

    internal SilentBrokerWatch SilentBrokers { get; }

    internal ClientGroups Groups { get; }

    internal PendingReplies Replies { get; }

    internal UniqueKeyGenerator Ids { get; }

    internal FailureLog FailureLog => Connection.FailureLog;

    internal TimeProvider Time => Connection.Options.Time;

    /// <summary>Closes the connections. Dispose the client's producers and consumers first.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await SilentBrokers.DisposeAsync().ConfigureAwait(false);
        await Heartbeats.DisposeAsync().ConfigureAwait(false);
        await Routes.DisposeAsync().ConfigureAwait(false);
        await Connection.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns the address at which consumers reach a queue's broker; null: no route contains it.</summary>
    internal string? AddressOf(MessageQueue queue) => Routes.ReaderOf(queue.BrokerName, BrokerData.MasterId, null)?.Address;

    private static string CreateId(string? instanceName)
    {
        var instance = instanceName ?? string.Create(CultureInfo.InvariantCulture, $"{Environment.ProcessId}#{Nanoseconds()}");
        return $"{LocalAddress.V4}@{instance}";
    }

    private static long Nanoseconds() =>
        System.Diagnostics.Stopwatch.GetTimestamp() * (1_000_000_000 / System.Diagnostics.Stopwatch.Frequency) + Random.Shared.Next(1000);
}
