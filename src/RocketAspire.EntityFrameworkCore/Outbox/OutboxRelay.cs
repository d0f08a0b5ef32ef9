using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Common;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Sends the rows of one outbox. It holds the lease only while there is work, so at a low load the instance that commits also sends.
/// </summary>
/// <remarks>
/// An idle relay only reads, and its crash delays no message. To bound its memory, a round reads at most 500 ready, 500 held and 500
/// postponed rows, with the contents of those up to 16 KiB. It reads larger ones when it sends them, four at a time.
/// </remarks>
internal sealed class OutboxRelay(OutboxTarget target) : BackgroundService, IHostedLifecycleService
{
    // Limits how often the commits of a busy instance make it ask for the lease of another one.
    private static readonly TimeSpan LeasePause = TimeSpan.FromMilliseconds(20);

    // Enough for a commit on a slow disk, and no more, because the rows of other instances wait meanwhile.
    private static readonly TimeSpan LongestCommitWait = TimeSpan.FromMilliseconds(10);

    // At a stop, running sends get this time, and the statements that record them get as much again.
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestStop = (StopGrace * 2) + TimeSpan.FromSeconds(1);

    private readonly KeptContext _context = new();
    private readonly RelayLease _lease = new(target);
    private readonly UnassignedRows _unassigned = new(target);
    private readonly KnownQueues _queues = new(target);
    private readonly PostponedRows _postponed = new(target);
    private readonly HeldSweep _sweep = new(target.Settings.PollInterval, target.Time);
    private readonly TopicPauses _pauses = new(target.Settings.MaxRetryDelay, target.Time);
    private readonly CancellationTokenSource _sends = new(Timeout.InfiniteTimeSpan, SystemClock.Current);
    private readonly CancellationTokenSource _statements = new(Timeout.InfiniteTimeSpan, SystemClock.Current);
    private bool _stopsLast;

    private enum Round
    {
        Done,
        More,
        ClusterDown,
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (target.Settings.DisableRelay) return Task.CompletedTask;
        // Wrong settings of the connection end the start.
        _ = target.Producer;
        return base.StartAsync(cancellationToken);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Only a host calls this method. Its other services may still commit while they stop.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _stopsLast = true;
        return Task.CompletedTask;
    }

    public override Task StopAsync(CancellationToken cancellationToken) =>
        _stopsLast ? Task.CompletedTask : StoppedAsync(cancellationToken);

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (ExecuteTask is { IsCompleted: false }) await LastMessages.WaitAsync(target, cancellationToken).ConfigureAwait(false);
        // While its server hangs, a driver blocks the cancellation of a statement.
        await Task.Run(() => base.StopAsync(cancellationToken), CancellationToken.None)
            .WaitAsync(LongestStop, SystemClock.Current, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Activity.Current = null;
        await using var context = _context.ConfigureAwait(false);
        _context.Stopping = stoppingToken;
        target.Contexts.Use(_context);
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
                if (problem is not null) Log.RelayRecovered(target.Logger, target);
                problem = null;
            }
            catch (Exception e)
            {
                if (stoppingToken.IsCancellationRequested) return;
                if (problem != e.Message) Log.RelayFailed(target.Logger, target, e.Message, e);
                problem = e.Message;
                await PauseAsync(target.Settings.PollInterval, stoppingToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The call after a release looks at the table again, and so finds the rows of instances that didn't get the lease.</summary>
    private async Task WorkOrWaitAsync(CancellationToken stopping)
    {
        if (target.UsesTables) await target.Database.MarkOnceAsync(stopping).ConfigureAwait(false);
        var news = target.Signal.Take();
        if (news != RelayNews.None || await FindWorkAsync(stopping).ConfigureAwait(false))
        {
            var hasLease = await _lease.KeepAsync(_statements.Token).ConfigureAwait(false);
            if (hasLease)
            {
                if (news == RelayNews.Committing) await AwaitCommitAsync(stopping).ConfigureAwait(false);
                var last = await RunRoundsAsync(stopping).ConfigureAwait(false);
                // Another instance may reach the cluster.
                if (last == Round.ClusterDown) await PauseAsync(target.Settings.PollInterval, stopping).ConfigureAwait(false);
                return;
            }

            await _unassigned.AdoptAsync(stopping).ConfigureAwait(false);
            // The holder may leave before the commit ends, so that end must find this relay awake.
            if (news != RelayNews.Committing) await PauseAsync(LeasePause, stopping).ConfigureAwait(false);
        }

        await _context.WaitAsync(() => target.Signal.WaitAsync(target.Settings.PollInterval, target.Time, stopping)).ConfigureAwait(false);
    }

    /// <summary>The round that follows covers the commit's signal. After a failed commit, it finds nothing.</summary>
    private async Task AwaitCommitAsync(CancellationToken stopping)
    {
        await target.Signal.WaitAsync(LongestCommitWait, target.Time, stopping).ConfigureAwait(false);
        target.Signal.Take();
    }

    private async Task<bool> FindWorkAsync(CancellationToken stopping)
    {
        await _unassigned.AdoptAsync(stopping).ConfigureAwait(false);
        var first = await target.Store.PeekAsync(stopping).ConfigureAwait(false);
        if (first is null)
        {
            // The next message so needn't wait for the queries of held and postponed rows.
            _sweep.FoundNone();
            _postponed.FoundNone();
        }

        if (first is { DueAtMs: { } dueAtMs }) return _postponed.HasWork(dueAtMs);
        return first is not null && (first.IsReady || _sweep.IsDue);
    }

    /// <summary>Works while there is work and the lease lasts, and then releases the lease.</summary>
    private async Task<Round> RunRoundsAsync(CancellationToken stopping)
    {
        try
        {
            while (true)
            {
                var round = await RunRoundAsync(stopping).ConfigureAwait(false);
                if (round == Round.ClusterDown || stopping.IsCancellationRequested) return round;
                await _unassigned.AdoptAsync(_statements.Token).ConfigureAwait(false);
                var isSignalled = target.Signal.Take() == RelayNews.Work;
                if (round == Round.Done && !isSignalled) return round;
                var hasLease = await _lease.KeepAsync(_statements.Token).ConfigureAwait(false);
                if (!hasLease) return round;
            }
        }
        finally
        {
            await _lease.ReleaseAsync(_statements.Token).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a page of ready rows and, when it is their turn, a page each of held and of postponed rows.</summary>
    private async Task<Round> RunRoundAsync(CancellationToken stopping)
    {
        var (store, token) = (target.Store, _statements.Token);
        var ready = await store.ReadReadyAsync(token).ConfigureAwait(false);
        // This query must follow the page. An earlier row that the page lacks was held then, so it is still held or it is gone.
        var heldKeys = await store.FindHeldKeysAsync(ready.Select(static row => row.KeyHash).Where(OutboxCodec.HasKey), token)
            .ConfigureAwait(false);
        var hasOperatorActed = target.Signal.TakeForHeldRows();
        if (hasOperatorActed)
        {
            _sweep.Restart();
            _pauses.Clear();
        }

        var paused = _pauses.Current();
        var isBlocked = ready.ToLookup(row => heldKeys.Contains(row.KeyHash) || paused.Contains(row.Topic));
        if (isBlocked.Contains(true)) await store.HoldAsync([.. isBlocked[true]], token).ConfigureAwait(false);
        var held = _sweep.IsDue ? await store.ReadHeldAsync(_sweep.NextKey, token).ConfigureAwait(false) : null;
        var postponed = await _postponed.ReadAsync(token).ConfigureAwait(false);
        var retried = (held ?? []).Concat(postponed).Where(row => !paused.Contains(row.Topic));
        await _queues.RestoreAsync(ready.Concat(retried), token).ConfigureAwait(false);
        // Slow reads may have used up the lease.
        var hasLease = await _lease.KeepAsync(token).ConfigureAwait(false);
        if (!hasLease) return Round.Done;

        using var sender = new OutboxSender(target, () => _lease.IsHeld && !stopping.IsCancellationRequested);
        try
        {
            await _context.WaitAsync(() => RenewDuringAsync(SendAsync())).ConfigureAwait(false);
            await _queues.RecordAsync(sender.Sent, token).ConfigureAwait(false);
        }
        finally
        {
            await sender.RecordAsync(early: _postponed.IsOffering ? postponed : [], token).ConfigureAwait(false);
        }

        _pauses.Passed(sender.Sent, sender.Failed);
        if (held is not null) _sweep.Passed(held, sender.Sent.Intersect(held).Any());
        _postponed.Passed(postponed, sender.Sent);
        if (sender.IsClusterDown) return Round.ClusterDown;
        return ready.Count == IOutboxStore.PageRows || _sweep.IsDue || _postponed.HasMore ? Round.More : Round.Done;

        Task SendAsync() => Task.WhenAll(sender.SendAsync(isBlocked[false], _sends.Token), sender.SendAsync(retried, _sends.Token));
    }

    /// <summary>Always waits for the end of the sends, so that no two rounds of this relay overlap.</summary>
    private async Task RenewDuringAsync(Task sending)
    {
        try
        {
            var hasLease = true;
            while (hasLease)
            {
                await sending.WaitAsync(_lease.RenewalInterval, target.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (sending.IsCompleted) return;
                hasLease = await _lease.KeepAsync(_statements.Token).ConfigureAwait(false);
            }
        }
        finally
        {
            await sending.ConfigureAwait(false);
        }
    }

    private async Task PauseAsync(TimeSpan time, CancellationToken stopping) =>
        await _context.WaitAsync(() => Task.Delay(time, target.Time, stopping)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
