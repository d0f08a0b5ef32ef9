using RocketAspire.Remoting;

namespace RocketAspire.Broker.Replication;

internal enum ReplicationRole
{
    /// <summary>Takes writes and streams its log to slaves.</summary>
    Master,

    /// <summary>Copies its master's log and tables, and serves reads.</summary>
    Slave,

    /// <summary>Leads its Raft group: its log is what the others copy, and it takes writes once it may serve.</summary>
    Leader,

    /// <summary>Copies the log of its Raft group's leader, or waits for one to be elected, and serves reads.</summary>
    Follower,
}

internal enum ReplicationAck
{
    /// <summary>As many slaves as asked for hold the bytes (or none was asked for).</summary>
    Ok,

    /// <summary>Stored here, but no slave was near enough: answered as code 11.</summary>
    SlaveNotAvailable,

    /// <summary>Stored here, but the connected slave stayed silent: answered as code 12.</summary>
    SlaveTimeout,

    /// <summary>This node lost leadership before a majority held the bytes. They may or may not survive.</summary>
    LeadershipLost,

    /// <summary>No majority held the bytes in time. They may or may not survive.</summary>
    NoMajority,
}

/// <summary>A node's replication, in a master/slave group or a DLedger group.</summary>
internal interface IReplication : IAsyncDisposable
{
    ReplicationRole Role { get; }

    /// <summary>What writers ask.</summary>
    IReplicatedWrites Writes { get; }

    /// <summary>Starts replication. Call it after the store's recovery and before clients are served; it waits for no other node.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The port can't be bound; the message names the setting.</exception>
    Task StartAsync(CancellationToken cancellationToken);
}

/// <summary>Replication between a master and its slaves, which find each other through the name server.</summary>
internal interface IMasterSlaveReplication : IReplication
{
    /// <summary>The <c>ip:port</c> at which slaves connect for the log. Null on a slave.</summary>
    string? HaServerAddress { get; }

    /// <summary>True while a slave knows no master, so that it registers again soon.</summary>
    bool WantsMaster { get; }

    IReadOnlyList<IRequestProcessor> Processors { get; }

    HaRuntimeInfo HaStatus();

    /// <summary>A name server answered the registration. A slave learns its master from the answer.</summary>
    void OnRegistered(string? masterAddress, string? haServerAddress);
}
