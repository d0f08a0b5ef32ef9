using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Popping;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy;

/// <summary>
/// Renews the invisible time of a push consumer's messages while it lives, for three hours at most. When a client is gone, its messages
/// become visible after a second.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/receipt/DefaultReceiptHandleManager.java
/// </remarks>
internal sealed class ReceiptRenewal(
    ClusterKnowledge cluster,
    ClientTable clients,
    PoppedMessages popped,
    ProxyOptions options,
    ILogger logger
)
{
    private const int MaxEntries = 500_000;
    private const int MaxFailures = 3;
    private const int AtOnce = 64;
    private static readonly TimeSpan Ahead = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(3);

    // Minutes by which each renewal prolongs.
    private static readonly int[] Steps = [1, 3, 5, 10, 30, 60];

    private readonly ConcurrentDictionary<Key, Entry> _entries = new();

    private readonly record struct Key(string ClientId, string Group, string MessageId, string Handle);

    private sealed record Entry(string Topic, ReceiptHandle First, int ReconsumeTimes, long Since)
    {
        /// <summary>Serializes changes of the members below.</summary>
        public SemaphoreSlim Turn { get; } = new(1, 1);

        public ReceiptHandle Current { get; set; } = First;

        public int Renewals { get; set; }

        public int Failures { get; set; }
    }

    public void Add(string clientId, string group, string topic, string messageId, ReceiptHandle handle, int reconsumeTimes)
    {
        if (_entries.Count < MaxEntries)
            _entries[new(clientId, group, messageId, handle.ToString())] = new(topic, handle, reconsumeTimes, options.Time.GetTimestamp());
    }

    /// <summary>Returns the current handle for the one that a client was given, and stops renewing it.</summary>
    public async ValueTask<ReceiptHandle> TakeAsync(string clientId, string group, string messageId, ReceiptHandle given)
    {
        if (!_entries.TryRemove(new(clientId, group, messageId, given.ToString()), out var entry)) return given;
        using var turn = await SemaphoreTurn.TakeAsync(entry.Turn, CancellationToken.None).ConfigureAwait(false);
        return entry.Current;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var soon = options.Time.GetUtcNow() + Ahead;
        foreach (
            var part in _entries
                .Where(pair => !clients.IsThere(pair.Key.ClientId) || pair.Value.Current.VisibleAt < soon.ToUnixTimeMilliseconds())
                .Chunk(AtOnce)
        )
        {
            await Task.WhenAll(part.Select(pair => RenewAsync(pair.Key, pair.Value, cancellationToken))).ConfigureAwait(false);
        }
    }

    private async Task RenewAsync(Key key, Entry entry, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(entry.Turn, cancellationToken).ConfigureAwait(false);
        try
        {
            if (!_entries.ContainsKey(key)) return;
            var (isLast, invisibleMs) = await NextAsync(key, entry, cancellationToken).ConfigureAwait(false);
            var (status, changed) = await popped
                .ChangeAsync(key.Group, entry.Topic, entry.Current, invisibleMs, cancellationToken)
                .ConfigureAwait(false);
            if (changed is null || isLast) _entries.TryRemove(key, out _);
            if (changed is null) Log.NotRenewed(logger, key.MessageId, key.Group, status.Message);
            if (changed is not null) entry.Current = changed;
            entry.Renewals++;
            entry.Failures = 0;
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            if (++entry.Failures >= MaxFailures) _entries.TryRemove(key, out _);
            Log.NotRenewed(logger, key.MessageId, key.Group, e.Message);
        }
    }

    private async Task<(bool IsLast, long InvisibleMs)> NextAsync(Key key, Entry entry, CancellationToken cancellationToken)
    {
        if (!clients.IsThere(key.ClientId)) return (true, FixedLimits.GiveBackMs);
        if (options.Time.GetElapsedTime(entry.Since) < Longest)
            return (false, (long)TimeSpan.FromMinutes(Steps[Math.Min(entry.Renewals, Steps.Length - 1)]).TotalMilliseconds);
        var group = await cluster.GroupAsync(key.Group, cancellationToken).ConfigureAwait(false);
        return (true, RetryWaitMs(group?.GroupRetryPolicy ?? GroupRetryPolicy.Default, entry.ReconsumeTimes));
    }

    /// <summary>How long the group lets a message wait that was tried so often before.</summary>
    private long RetryWaitMs(GroupRetryPolicy policy, int reconsumeTimes)
    {
        if (policy is { IsExponential: true, Exponential: { } exponential })
        {
            var mostMs = Math.Clamp(exponential.MaxMs, 0, (long)options.Limits.MaxInvisibleTime.TotalMilliseconds);
            return (long)Math.Clamp(exponential.InitialMs * Math.Pow(exponential.Multiplier, Math.Clamp(reconsumeTimes, 0, 32)), 0, mostMs);
        }

        var waits = (policy.Customized ?? new CustomizedRetryPolicy()).NextMs;

        // A new consumer's third wait is an old one's first.
        return waits[(int)Math.Min(Math.Max(reconsumeTimes, 0) + 2L, waits.Count - 1)];
    }
}
