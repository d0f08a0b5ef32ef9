using RocketAspire.Client;
using RocketAspire.Client.Admin;

namespace RocketAspire.Operations.Replicas;

/// <summary>
/// Keeps a <see cref="RetryPause"/> at the two brokers that refuse writes during an election: the old master behind its fence, and the new
/// one until its replicas have joined it.
/// </summary>
/// <param name="successor">Where this machine reaches the new master.</param>
internal sealed class ElectionPauses(OperationContext call, string successor)
{
    /// <summary>A replica learns of its new master within 5 s, and tries to connect every 5 s.</summary>
    private static readonly TimeSpan ForReplicas = TimeSpan.FromSeconds(30);

    private readonly List<RetryPause> _pauses = [];

    /// <param name="master">Null when the group has none.</param>
    public async Task BeginAsync(string? master)
    {
        await TryPauseAsync(successor).ConfigureAwait(false);
        if (master is null) return;
        var isPaused = await TryPauseAsync(master).ConfigureAwait(false);
        if (isPaused) await Task.Delay(RetryPause.ForRunningScan, call.Connection.Options.Time, call.Token).ConfigureAwait(false);
    }

    /// <summary>Waits for all replicas, because the old master may stop next.</summary>
    /// <param name="count">Includes the new master.</param>
    public Task AwaitReplicasAsync(int count) =>
        _pauses.Find(pause => pause.Address == successor)?.AwaitReplicasAsync(call, count, ForReplicas) ?? Task.CompletedTask;

    /// <summary>A broker that still refuses writes keeps its pause, with a warning.</summary>
    /// <param name="fenced">The broker that still has its fence, if any.</param>
    public async Task EndAsync(string? fenced)
    {
        foreach (var pause in _pauses)
        {
            var mayEnd = pause.Address != fenced && await pause.MayEndAsync(call).ConfigureAwait(false);
            var why = mayEnd ? await pause.WhyNotRestoredAsync(call).ConfigureAwait(false) : pause.Warning;
            if (why is not null) call.Note(why);
        }
    }

    private async Task<bool> TryPauseAsync(string address)
    {
        try
        {
            var setup = await BrokerSetup.ReadAsync(call.Connection, address, call.Token).ConfigureAwait(false);
            if (setup.IsEngine || RetryPause.For(address, setup.Settings.GetValueOrDefault) is not { } pause) return false;
            _pauses.Add(pause);
            await pause.ApplyAsync(call).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (TemporarySetting.IsSilence(e) || e is RocketMQException)
        {
            call.Note($"{address} may drop the retries of popped messages that become due during the election: {e.Message}");
            return false;
        }
    }
}
