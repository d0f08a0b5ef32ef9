using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Targets;
using RocketAspire.Remoting;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Carries back what consumer groups read from the slaves while their master restarts. Apache's master starts with its own offsets, and
/// its slaves then replace theirs.
/// </summary>
/// <remarks>
/// It reads the slaves throughout, because Kubernetes and <c>restart.sh</c> stop and start a node in one step, and because consumers stay
/// with a slave until their next route poll.
/// The restart waits for that poll only if a consumer group was active. The readings are in memory, so a killed command loses them.
/// </remarks>
internal sealed class OffsetReturn : IAsyncDisposable
{
    /// <summary>A broker with a large table rests this many times as long as it has worked on it.</summary>
    private const int RestFactor = 4;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly Deployment _deployment;
    private readonly ReplicaGroup _group;
    private readonly SlaveProgress _progress;
    private readonly RocketMQConnection _connection;
    private readonly RocketMQAdmin _admin;
    private readonly CancellationTokenSource _end;
    private readonly SemaphoreSlim _writing = new(1);
    private readonly ConcurrentDictionary<OffsetKey, bool> _copied = [];
    private readonly ConcurrentDictionary<OffsetKey, string> _refusals = [];

    /// <summary>Why a node didn't answer its last request, by its name; null when it did.</summary>
    private readonly ConcurrentDictionary<string, string?> _failures = [];
    private readonly Task _watching;

    /// <summary>Begins to watch the group, whose master is about to stop.</summary>
    public OffsetReturn(Deployment deployment, RocketMQClientOptions options, ReplicaGroup group, SlaveProgress progress)
    {
        (_deployment, _group, _progress) = (deployment, group, progress);
        _connection = new(options);
        _admin = new(_connection);
        _end = new(Timeout.InfiniteTimeSpan, options.Time);
        _watching = WatchAsync();
    }

    public string Master => _group.Leader.Name;

    /// <summary>After the end, a slave's offsets are only its copies of the master's, and must not go back.</summary>
    public bool HasEnded => _end.IsCancellationRequested;

    /// <summary>Whether consumers may still read from a slave.</summary>
    public bool AwaitsConsumers => _progress.HasConsumers && !HasEnded;

    /// <summary>Ends <paramref name="forClients"/> from now. The master is in the routes again.</summary>
    public void EndAfter(TimeSpan forClients) => _end.CancelAfter(forClients);

    public Task WaitAsync(CancellationToken token) => _watching.WaitAsync(token);

    /// <returns>Null unless the master lacks an offset that it may still take; otherwise the reason.</returns>
    public async Task<string?> WhyNotCopiedAsync()
    {
        await Task.WhenAll(_group.Copies.Select(ReadAsync));
        await WriteAsync();
        return _progress.Due.Count == 0 ? null : _failures[Master];
    }

    public void Report(Action<string> say)
    {
        if (!_copied.IsEmpty) say($"copied {OffsetKey.Describe([.. _copied.Keys])} back to {Master}, which groups had reached on a slave");
        foreach (var (slave, why) in _failures.Where(one => one.Key != Master && one.Value is not null))
            say($"groups may repeat what they have read from {slave}, because it doesn't tell its offsets: {why}");
        var usual = _failures.GetValueOrDefault(Master) ?? "a reset or a consumer has changed it";
        SlaveOffset.List(_progress.Lacking, Master, key => _refusals.GetValueOrDefault(key, usual), say);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _watching;
        await _connection.DisposeAsync();
        _writing.Dispose();
        _end.Dispose();
    }

    private async Task WatchAsync()
    {
        var slaves = _group.Copies.Select((slave, index) => RepeatAsync(() => ReadAsync(slave, index)));
        await Task.WhenAll(slaves.Append(RepeatAsync(WriteAsync)));
        await WhyNotCopiedAsync();
    }

    private async Task RepeatAsync(Func<Task> step)
    {
        var time = _connection.Options.Time;
        while (!_end.IsCancellationRequested)
        {
            var start = time.GetTimestamp();
            await step();
            var rest = RestFactor * time.GetElapsedTime(start);
            var pause = TimeSpan.FromTicks(Math.Clamp(rest.Ticks, ShortestPause.Ticks, LongestPause.Ticks));
            await Task.Delay(pause, time, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<bool> ReadAsync(ReplicaNode slave, int index) =>
        TryAsync(slave.Name, async address => _progress.NoteSlave(await OffsetsAsync(address), index));

    private async Task WriteAsync()
    {
        using var turn = await SemaphoreTurn.TakeAsync(_writing);
        var hasAnswered = await TryAsync(Master, async address =>
        {
            _progress.NoteMaster(await OffsetsAsync(address));
            await FewAtATime.SelectAsync(_progress.Due, offset => CopyAsync(address, offset), default);
        });
        if (!hasAnswered) _progress.NoteMaster(null);
    }

    /// <returns>Whether the master has the offset now.</returns>
    private async Task<bool> CopyAsync(string address, SlaveOffset offset)
    {
        var (group, topic, queue) = offset.Key;
        var end = await _admin.GetMaxOffsetAsync(address, topic, queue);
        if (offset.AtSlave > end)
        {
            // The group would skip the new messages that get these offsets.
            _progress.LeaveToMaster(offset.Key);
            _refusals[offset.Key] = $"the master's queue ends at {end}";
            return false;
        }

        // The group may have begun on the slave.
        if (offset.AtMaster == 0)
            await OffsetHandover.CreateGroupAsync(_connection, _group.Leader with { Address = address }, group);
        if (await StoredAsync() != offset.AtMaster) return false;
        try
        {
            await _admin.Groups.SetOffsetAsync(address, topic, queue, group, offset.AtSlave);
        }
        catch (RocketMQResponseException e)
        {
            // The next round tries again, because a master that has just started may not be ready.
            _refusals[offset.Key] = e.Remark ?? e.Message;
            return false;
        }

        if (await StoredAsync() != offset.AtSlave) return false;
        _progress.NoteCopied(offset);
        _copied[offset.Key] = true;
        return true;

        async Task<long> StoredAsync() => await _admin.Groups.GetOffsetAsync(address, topic, queue, group) ?? 0;
    }

    private Task<IReadOnlyDictionary<OffsetKey, long>> OffsetsAsync(string address) =>
        new BrokerQueries(_connection, default).OffsetsAsync(address);

    /// <summary>Reaches the node anew each time, because a restart or Ctrl+C ends a forwarded port.</summary>
    /// <returns>Whether it has answered.</returns>
    private async Task<bool> TryAsync(string node, Func<string, Task> ask)
    {
        try
        {
            var address = await _deployment.ReachAsync(_deployment.Record.Find(node)!, default);
            await ask(address);
            _failures[node] = null;
            return true;
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e) || FailureText.Of(e) is not null)
        {
            _failures[node] = e.Message;
            return false;
        }
    }
}
