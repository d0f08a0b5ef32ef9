namespace RocketAspire.Client.Admin;

/// <summary>A broker group that belongs to the cluster also while no name server lists it.</summary>
/// <param name="Advice">What a user can do when the group, or one of its nodes, is missing.</param>
/// <param name="Nodes">How many nodes a change of accounts must reach, because each has its own copy.</param>
internal sealed record ExpectedGroup(string Name, string Advice = "start it", int Nodes = 1);

/// <summary>The cluster and the expected broker groups of an admin client, with the callbacks that receive its gaps.</summary>
internal sealed record AdminScope
{
    /// <summary>For a program that shows the state of each node by itself.</summary>
    public static AdminScope Quiet { get; } = new() { OnGap = static _ => { }, OnSilentNameServer = static _ => { } };

    /// <summary>For the work of a running service, which can't wait a whole timeout for a second name server.</summary>
    public static AdminScope OfService { get; } = Quiet with { WaitsBriefly = true };

    /// <summary>The only cluster whose brokers the calls reach; null: all that the name servers know.</summary>
    public string? Cluster { get; init; }

    /// <summary>Name servers forget a group whose nodes have all stopped, so only this list shows that it is missing.</summary>
    public Func<IEnumerable<ExpectedGroup>> Expected { get; init; } = static () => [];

    /// <summary>Whether calls need a broker group. One that they don't need is no gap while it is down.</summary>
    public Predicate<string> Needs { get; init; } = static _ => true;

    /// <summary>Whether a <see cref="MasterChange"/> may skip a master. Tools read their changes back, so they need each one.</summary>
    public bool TrustsSlaves { get; init; }

    /// <summary>Receives each view that a call has read, on any thread.</summary>
    public Action<BrokerView>? OnView { get; init; }

    /// <summary>Receives each gap of a read, on any thread. Null: the client logs a warning.</summary>
    public Action<ClusterGap>? OnGap { get; init; }

    /// <summary>Receives the address of each name server that doesn't answer. Null: the client logs a warning.</summary>
    public Action<string>? OnSilentNameServer { get; init; }

    /// <summary>After the first answer of a name server, calls wait only briefly for the others, and ask no broker for its role.</summary>
    public bool WaitsBriefly { get; init; }
}
