using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Lets one relay send at a time. It only avoids duplicates: two relays at once neither lose a message nor change the order. Each relay
/// measures by its own clock how long the lease has stayed unchanged, so the machines' clocks needn't agree.
/// </summary>
internal sealed class RelayLease(ContextSource contexts, string connection, TimeSpan leaseTime, TimeProvider time)
{
    private readonly ClientScope? _chaos = ClientScope.Current;
    private readonly string _owner = NewOwner();
    private (long Version, string? Owner, long At)? _seen;
    private long _renewedAt;
    private volatile bool _isTaken;

    public TimeSpan RenewalInterval => leaseTime / 3;

    /// <summary>False also after a pause of the process that was long enough for another relay to take over.</summary>
    public bool IsHeld => _isTaken && Age < leaseTime;

    private TimeSpan Age => time.GetElapsedTime(Volatile.Read(ref _renewedAt));

    /// <summary>Takes or renews the lease, unless it is fresh. False: another relay has it.</summary>
    public async Task<bool> KeepAsync(CancellationToken token)
    {
        if (_isTaken && Age < RenewalInterval / 2) return true;
        var began = time.GetTimestamp();
        var isTaken = await contexts.RunAsync(db => TakeAsync(db, token)).ConfigureAwait(false);
        Volatile.Write(ref _renewedAt, began);
        return _isTaken = isTaken;
    }

    public async Task ReleaseAsync(CancellationToken token)
    {
        _isTaken = false;
        var (name, owner) = (connection, _owner);
        await contexts.RunAsync(db => db.Set<OutboxLeaseRow>().Where(row => row.Connection == name && row.Owner == owner)
            .ExecuteUpdateAsync(static set => set.SetProperty(static row => row.Owner, (string?)null), token)).ConfigureAwait(false);
    }

    private static string NewOwner()
    {
        var owner = Guid.NewGuid().ToString("N");
        ClientScope.Current?.AddLeaseOwner(owner);
        return owner;
    }

    /// <summary>A chaos test knows which relays it has crashed, so it doesn't wait for their leases, and disturbs no slow relay.</summary>
    private bool HasExpired(string? owner, long seenAt) =>
        time.GetElapsedTime(seenAt) >= leaseTime || (owner is not null && _chaos?.IsLeaseOwnerGone(owner) == true);

    private async Task<bool> TakeAsync(DbContext db, CancellationToken token)
    {
        var (name, owner) = (connection, _owner);
        var expired = _seen is { } seen && HasExpired(seen.Owner, seen.At) ? seen.Version : -1;
        var lease = db.Set<OutboxLeaseRow>().Where(row => row.Connection == name);
        var changed = await lease.Where(row => row.Owner == null || row.Owner == owner || row.Version == expired).ExecuteUpdateAsync(
            set => set.SetProperty(static row => row.Owner, owner).SetProperty(static row => row.Version, static row => row.Version + 1),
            token).ConfigureAwait(false);
        if (changed > 0) return true;
        if (await lease.Select(static row => new { row.Version, row.Owner }).SingleOrDefaultAsync(token).ConfigureAwait(false) is { } held)
        {
            if (held.Version != _seen?.Version) _seen = (held.Version, held.Owner, time.GetTimestamp());
            return false;
        }

        try
        {
            db.Add(new OutboxLeaseRow { Connection = name, Owner = owner });
            await db.SaveChangesAsync(token).ConfigureAwait(false);
            return true;
        }
        catch (DbUpdateException)
        {
            // Another relay may have inserted the row first.
            if (await lease.AnyAsync(token).ConfigureAwait(false)) return false;
            throw;
        }
    }
}
