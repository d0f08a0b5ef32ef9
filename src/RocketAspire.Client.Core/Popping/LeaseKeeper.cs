using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Popping;

/// <summary>Keeps a consumer's messages hidden from the group: it renews each lease when half of its time is over.</summary>
internal sealed class LeaseKeeper(TimeSpan invisibleTime, TimeProvider time, ILogger logger)
{
    private readonly ConcurrentDictionary<PopLease, bool> _leases = new();
    private readonly WakeableLoop _loop = new("renewing invisible times", time, logger);

    public IEnumerable<PopLease> All => _leases.Select(static pair => pair.Key);

    private TimeSpan Interval => invisibleTime / 8;

    public void Start() => _loop.Start(RoundAsync, Interval);

    public void Add(PopLease lease) => _leases[lease] = true;

    public bool Remove(PopLease lease) => _leases.TryRemove(lease, out _);

    public ValueTask StopAsync() => _loop.DisposeAsync();

    private Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        // The round waits for no renewal, so that a broker that hangs doesn't cost the leases of the others.
        foreach (var lease in All.Where(lease => lease is { IsBusy: false, IsExpired: false } && lease.Left < invisibleTime / 2))
            _ = RenewAsync(lease);
        return Task.FromResult(Interval);
    }

    private async Task RenewAsync(PopLease lease)
    {
        try
        {
            await lease.RenewAsync(invisibleTime).ConfigureAwait(false);
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            // The heartbeats report a broker that doesn't answer. Failures outside the cluster mean that the message was settled meanwhile.
            if (Failures.IsTransport(e)) Log.AttemptFailed(logger, "renewing an invisible time", e.Message);
            else if (Failures.IsCluster(e)) Log.NotRenewed(logger, lease.Message, e.Message);
        }
    }
}
