using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Sends the rows of one outbox. It holds the lease only while there is work, so at a low load the instance that commits also sends.
/// </summary>
internal sealed class OutboxRelay(OutboxTarget target, ILogger logger) : BackgroundService
{
    // Limits how often the commits of a busy instance make it ask for the lease of another one.
    private static readonly TimeSpan LeasePause = TimeSpan.FromMilliseconds(20);

    // At a stop, running sends get this time, and the statements that record them get as much again.
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2);

    private readonly RelayLease _lease = new(target.Contexts, target.Connection, target.Settings.LeaseTime, target.Time);
    private readonly HeldSweep _sweep = new(target.Settings.PollInterval, target.Time);
    private readonly TopicPauses _pauses = new(target.Settings.MaxRetryDelay, target.Time);
    private readonly CancellationTokenSource _sends = new();
    private readonly CancellationTokenSource _statements = new();

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        // Wrong settings of the connection end the start.
        _ = target.Producer;
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Activity.Current = null;
        using var grace = stoppingToken.Register(() =>
        {
            _sends.CancelAfter(StopGrace);
            _statements.CancelAfter(StopGrace * 2);
        });
        string? problem = null;
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await WorkOrWaitAsync(stoppingToken).ConfigureAwait(false);
                if (problem is not null) Log.RelayRecovered(logger, target);
                problem = null;
            }
            catch (Exception e)
            {
                if (stoppingToken.IsCancellationRequested) return;
                if (problem != e.Message) Log.RelayFailed(logger, target, e.Message, e);
                problem = e.Message;
                await PauseAsync(target.Settings.PollInterval, stoppingToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The call after a release looks at the table again, and so finds the rows of instances that didn't get the lease.</summary>
    private async Task WorkOrWaitAsync(CancellationToken stopping)
    {
        var hasWork = target.Signal.Take()
            || (await target.Store.PeekAsync(stopping).ConfigureAwait(false) is { } first && (first == 0 || _sweep.IsDue));
        if (hasWork && await _lease.KeepAsync(_statements.Token).ConfigureAwait(false))
        {
            Round round;
            try
            {
                do
                {
                    round = await RunRoundAsync(stopping).ConfigureAwait(false);
                }
                while (round != Round.ClusterDown && !stopping.IsCancellationRequested && (target.Signal.Take() || round == Round.More)
                    && await _lease.KeepAsync(_statements.Token).ConfigureAwait(false));
            }
            finally
            {
                await _lease.ReleaseAsync(_statements.Token).ConfigureAwait(false);
            }

            // Another instance may reach the cluster.
            if (round == Round.ClusterDown) await PauseAsync(target.Settings.PollInterval, stopping).ConfigureAwait(false);
            return;
        }

        if (hasWork) await PauseAsync(LeasePause, stopping).ConfigureAwait(false);
        await target.Signal.WaitAsync(target.Settings.PollInterval, target.Time, stopping).ConfigureAwait(false);
    }

    /// <summary>Sends a page of ready rows and, during a sweep, a page of held rows.</summary>
    private async Task<Round> RunRoundAsync(CancellationToken stopping)
    {
        var (store, token) = (target.Store, _statements.Token);
        var ready = await store.ReadReadyAsync(token).ConfigureAwait(false);
        // This query must follow the page. An earlier row that the page lacks was held then, so it is still held or it is gone.
        var heldKeys = await store.FindHeldKeysAsync(ready.Select(static row => row.KeyHash).Where(OutboxCodec.HasKey), token)
            .ConfigureAwait(false);
        if (target.Signal.TakeForHeldRows())
        {
            _sweep.Restart();
            _pauses.Clear();
        }

        var paused = _pauses.Current();
        var isBlocked = ready.ToLookup(row => heldKeys.Contains(row.KeyHash) || paused.Contains(row.Topic));
        if (isBlocked.Contains(true)) await store.HoldAsync([.. isBlocked[true]], token).ConfigureAwait(false);
        var held = _sweep.IsDue ? await store.ReadHeldAsync(_sweep.NextKey, token).ConfigureAwait(false) : null;
        var retried = (held ?? []).Where(row => !paused.Contains(row.Topic));
        // Slow reads may have used up the lease.
        if (!await _lease.KeepAsync(token).ConfigureAwait(false)) return Round.Done;

        using var sender = new OutboxSender(target, () => _lease.IsHeld && !stopping.IsCancellationRequested, logger);
        try
        {
            var sending = Task.WhenAll(sender.SendAsync(isBlocked[false], _sends.Token), sender.SendAsync(retried, _sends.Token));
            await RenewDuringAsync(sending).ConfigureAwait(false);
        }
        finally
        {
            await sender.RecordAsync(token).ConfigureAwait(false);
        }

        _pauses.Passed(sender.Sent, sender.Failed);
        if (held is not null) _sweep.Passed(held, sender.Sent.Intersect(held).Any());
        return sender.IsClusterDown ? Round.ClusterDown
            : ready.Count == OutboxStore.PageRows || _sweep.IsDue ? Round.More
            : Round.Done;
    }

    /// <summary>Always waits for the end of the sends, so that no two rounds of this relay overlap.</summary>
    private async Task RenewDuringAsync(Task sending)
    {
        try
        {
            do
            {
                await sending.WaitAsync(_lease.RenewalInterval, target.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            while (!sending.IsCompleted && await _lease.KeepAsync(_statements.Token).ConfigureAwait(false));
        }
        finally
        {
            await sending.ConfigureAwait(false);
        }
    }

    private async Task PauseAsync(TimeSpan time, CancellationToken stopping) =>
        await Task.Delay(time, target.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private enum Round
    {
        Done,
        More,
        ClusterDown,
    }
}
