using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Checks the context at the start, and then removes expired keys.</summary>
/// <remarks>It deletes them in batches of 1,000.</remarks>
internal sealed class InboxCleanup<TContext>(IServiceProvider services, ILogger<RocketMQInbox<TContext>> logger, TimeProvider? time = null)
    : BackgroundService
    where TContext : DbContext
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly ContextSource _contexts = new(services, typeof(TContext));
    private readonly TimeProvider _time = time ?? SystemClock.Current;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await _contexts.CheckAsync(Check).ConfigureAwait(false);
        await InboxSetup<TContext>.CheckAsync(services).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                // A batch that isn't full is the last one, or another instance is removing the same keys.
                var removed = await _contexts.RunAsync(db => RemoveBatchAsync(db, stoppingToken)).ConfigureAwait(false);
                if (removed == InboxKeys.BatchRows) continue;
            }
            catch (Exception e)
            {
                if (!stoppingToken.IsCancellationRequested) Log.CleanupFailed(logger, _contexts.Name, e.Message, e);
            }

            await Task.Delay(Interval, WaitClock.Of(_time), stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Check(DbContext db)
    {
        if (ModelCheck.Inbox(db) is { } warning) Log.ModelMayFail(logger, warning);
        if (Providers.IsSqlite(db) && Providers.IsTestDatabase(db)) Log.ConnectionShared(logger, _contexts.Name);
    }

    /// <summary>Deletes by primary key, because a delete of a range would lock the gaps into which handlers insert.</summary>
    private async Task<int> RemoveBatchAsync(DbContext db, CancellationToken token)
    {
        if (Providers.IsTestDatabase(db)) return 0;
        var nowMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        var expired = db.Rows<InboxRow>().Where(row => row.ExpiresAtMs <= nowMs);
        var ids = await expired.OrderBy(static row => row.ExpiresAtMs).Select(static row => row.Id).Take(InboxKeys.BatchRows)
            .ToListAsync(token).ConfigureAwait(false);
        // After a pause of this instance, a key may have been removed and handled anew.
        return await InboxKeys.DeleteAsync(db, ids, token, expiredAtMs: nowMs).ConfigureAwait(false);
    }
}
