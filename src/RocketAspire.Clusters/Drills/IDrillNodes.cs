namespace RocketAspire.Clusters.Drills;

/// <summary>The nodes of the broker group that a drill tries, with its caller's means to stop and start them.</summary>
internal interface IDrillNodes
{
    string Group { get; }

    /// <summary>The address with which each node registers, by the node's name. A container may have another one after its start.</summary>
    IReadOnlyDictionary<string, string> Addresses { get; }

    /// <summary>How <see cref="StopAsync"/> ends a node, for the verdict: "killed" or "stopped".</summary>
    string StopVerb { get; }

    /// <summary>An isolation that the caller knows of. Two followers can keep up with their leader and not reach each other.</summary>
    string? IsolationOf(string node) => null;

    /// <summary>Gets the rest of the cluster and its clients ready for the node's stop.</summary>
    /// <exception cref="DrillException">They can't do without the node.</exception>
    Task PrepareAsync(string node, CancellationToken token) => Task.CompletedTask;

    Task StopAsync(string node, CancellationToken token);

    /// <summary>Starts the node with its data, also after a stop that has failed or was interrupted.</summary>
    Task StartAsync(string node, CancellationToken token);

    /// <summary>Opens the way to the nodes again. Ctrl+C also ends the programs that forward ports.</summary>
    Task ReconnectAsync() => Task.CompletedTask;

    /// <summary>Undoes the preparation after the node's return.</summary>
    /// <returns>What the users' topics and consumer groups have lost; null when they have lost nothing.</returns>
    Task<string?> WhyNotRestoredAsync(CancellationToken token) => Task.FromResult<string?>(null);

    /// <summary>Undoes what is left of the preparation, however the drill has ended.</summary>
    Task CleanUpAsync(bool isInterrupted) => Task.CompletedTask;
}

/// <summary>The drill couldn't measure. The message says why, and in which state the cluster is.</summary>
internal sealed class DrillException(string message, Exception? cause = null) : InvalidOperationException(message, cause)
{
    public static DrillException Keeps(string node, string why) => new($"{node} keeps running, because {why}");
}
