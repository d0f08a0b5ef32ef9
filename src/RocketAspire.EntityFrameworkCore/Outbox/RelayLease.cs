using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Lets one relay send at a time. It only avoids duplicates: two relays at once neither lose a message nor change the order. Each relay
/// measures by its own clock how long the lease has stayed unchanged, so the machines' clocks needn't agree.
/// </summary>
internal sealed class RelayLease(OutboxTarget target)
{
    private readonly string _owner = RelayOwner.Of(Environment.ProcessId);
    private (long Version, long At)? _seen;
    private long _renewedAt;
    private volatile bool _isTaken;

    public TimeSpan RenewalInterval => LeaseTime / 3;

    /// <summary>False also after a pause of the process that was long enough for another relay to take over.</summary>
    public bool IsHeld => _isTaken && Age < LeaseTime;

    private TimeSpan LeaseTime => target.Settings.LeaseTime;

    private TimeSpan Age => target.Time.GetElapsedTime(Volatile.Read(ref _renewedAt));

    /// <summary>Takes or renews the lease, unless it is fresh. False: another relay has it.</summary>
    public async Task<bool> KeepAsync(CancellationToken token)
    {
        if (_isTaken && Age < RenewalInterval / 2) return true;
        var began = target.Time.GetTimestamp();
        var expired = _seen is { } seen && target.Time.GetElapsedTime(seen.At) >= LeaseTime ? seen.Version : -1;
        var isTaken = !target.UsesTables || await target.Contexts.RunAsync(db => TakeAsync(db, expired, token)).ConfigureAwait(false);
        Volatile.Write(ref _renewedAt, began);
        _isTaken = isTaken;
        return isTaken;
    }

    public async Task ReleaseAsync(CancellationToken token)
    {
        _isTaken = false;
        if (!target.UsesTables) return;
        await target.Contexts.RunAsync(db => LeaseStatements.ReleaseAsync(db, target.Connection, _owner, token)).ConfigureAwait(false);
    }

    /// <param name="expired">The version in which the lease of another relay may be taken.</param>
    private async Task<bool> TakeAsync(DbContext db, long expired, CancellationToken token)
    {
        var (name, owner) = (target.Connection, _owner);
        var changed = await LeaseStatements.TakeAsync(db, name, owner, expired, token).ConfigureAwait(false);
        if (changed > 0) return true;

        var lease = db.Rows<OutboxLeaseRow>().Where(row => row.Connection == name);
        var held = await lease.Select(static row => new { row.Version, row.Owner }).FirstOrDefaultAsync(token).ConfigureAwait(false);
        if (held is null) return await InsertAsync(db, lease, token).ConfigureAwait(false);
        // With NOCOUNT, SQL Server doesn't report the changed row.
        if (held.Owner == owner) return true;
        var isFirstLook = _seen is null;
        if (held.Version != _seen?.Version) _seen = (held.Version, target.Time.GetTimestamp());
        // Machines may share a name. With later looks, they would take the lease from each other without end.
        var isLeftByCrash = isFirstLook && RelayOwner.HasEnded(held.Owner);
        return isLeftByCrash && await TakeAsync(db, held.Version, token).ConfigureAwait(false);
    }

    private async Task<bool> InsertAsync(DbContext db, IQueryable<OutboxLeaseRow> lease, CancellationToken token)
    {
        try
        {
            await RowInsert.RunAsync(db, [new OutboxLeaseRow { Connection = target.Connection, Owner = _owner }], token)
                .ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (RowInsert.MayBeDuplicate(e))
        {
            // Another relay may have inserted the row first.
            if (await lease.AnyAsync(token).ConfigureAwait(false)) return false;
            throw;
        }
    }
}
