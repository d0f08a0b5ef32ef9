using RocketAspire.Client.Common;

namespace RocketAspire.Operations.Replicas;

/// <summary>Keeps a <see cref="RetryPause"/> at the brokers that a step makes refuse writes.</summary>
internal sealed class RetryPauses(OperationContext call)
{
    /// <summary>A replica learns of its new master within 5 s, and tries to connect every 5 s.</summary>
    private static readonly TimeSpan ForReplicas = TimeSpan.FromSeconds(30);

    private readonly List<RetryPause> _pauses = [];

    public async Task DuringAsync(IEnumerable<string> brokers, Func<Task> step)
    {
        try
        {
            await BeginAsync(brokers).ConfigureAwait(false);
            await step().ConfigureAwait(false);
        }
        finally
        {
            foreach (var kept in await EndAsync(fenced: null).ConfigureAwait(false)) call.Note(kept);
        }
    }

    /// <param name="brokers">Where this machine reaches them.</param>
    public async Task BeginAsync(IEnumerable<string> brokers)
    {
        var mayScan = false;
        foreach (var broker in brokers) mayScan |= await PauseAsync(broker).ConfigureAwait(false);
        if (mayScan) await Task.Delay(RetryPause.ForRunningScan, call.Connection.Options.Time, call.Token).ConfigureAwait(false);
    }

    public Task AwaitReplicasAsync(string successor) =>
        _pauses.Find(pause => pause.Address == successor)?.AwaitReplicasAsync(call, ForReplicas) ?? Task.CompletedTask;

    /// <summary>Leaves the end of one broker's pause to a later step of the command.</summary>
    public void Leave(string broker) => _pauses.RemoveAll(pause => pause.Address == broker);

    /// <summary>A broker that still refuses writes keeps its pause.</summary>
    /// <param name="fenced">The broker that still has its fence, if any.</param>
    /// <returns>A line with the next step for each pause that stays.</returns>
    public async Task<List<string>> EndAsync(string? fenced)
    {
        List<string> kept = [];
        foreach (var pause in _pauses)
        {
            var mayEnd = pause.Address != fenced && await pause.MayEndAsync(call).ConfigureAwait(false);
            var why = mayEnd ? await pause.WhyNotRestoredAsync(call).ConfigureAwait(false) : pause.Warning;
            if (why is not null) kept.Add(why);
        }

        return kept;
    }

    /// <returns>Whether it has paused a master, whose last scan may still run.</returns>
    private async Task<bool> PauseAsync(string address)
    {
        try
        {
            var setup = await BrokerSetup.ReadAsync(call.Connection, address, call.Token).ConfigureAwait(false);
            if (setup.IsEngine || RetryPause.For(address, setup.Settings.GetValueOrDefault) is not { } pause) return false;
            _pauses.Add(pause);
            await pause.ApplyAsync(call).ConfigureAwait(false);
            return SendFence.IsMaster(setup.Settings);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            call.Note($"{address} may drop the retries of popped messages that become due meanwhile: {e.Message}");
            return false;
        }
    }
}
