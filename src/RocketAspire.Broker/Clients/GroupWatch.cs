using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;

namespace RocketAspire.Broker.Clients;

/// <summary>Checks every two seconds for groups whose members contradict each other, and logs when a problem begins and ends.</summary>
internal sealed class GroupWatch : IAsyncDisposable
{
    // More problems than this probably share one cause, and tools print a line for each.
    private const int MaxReported = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);

    private readonly ConsumerGroupTable _consumers;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private int _isLooking;
    private volatile ImmutableSortedDictionary<string, string> _problems = ImmutableSortedDictionary<string, string>.Empty;

    public GroupWatch(ConsumerGroupTable consumers, TimeProvider time, ILogger logger)
    {
        _consumers = consumers;
        _logger = logger;
        _timer = time.CreateTimer(static watch => _ = ((GroupWatch)watch!).LookAsync(), this, Interval, Interval);
    }

    public IReadOnlyDictionary<string, string> Problems => _problems;

    /// <summary>Runs one check, unless another one is running.</summary>
    public async Task LookAsync()
    {
        if (Interlocked.Exchange(ref _isLooking, 1) == 1) return;
        try
        {
            var found = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
            foreach (var group in _consumers.Members())
            {
                if (found.Count == MaxReported) break;
                var problem = await FindOneIdAsync(group).ConfigureAwait(false) ?? GroupContradiction.Find(group);
                if (problem is not null) found[group.Key] = problem;
            }

            Tell(found.ToImmutable());
        }
        finally
        {
            Volatile.Write(ref _isLooking, 0);
        }
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Tell(ImmutableSortedDictionary<string, string> found)
    {
        var before = _problems;
        _problems = found;
        foreach (var (group, problem) in found)
            if (before.GetValueOrDefault(group) != problem) Log.GroupContradicts(_logger, group, problem);
        foreach (var group in before.Keys)
            if (!found.ContainsKey(group)) Log.GroupAgrees(_logger, group);
    }

    /// <summary>
    /// Finds two clients with the same id. A second connection may only replace one that was lost silently, so the client on the older
    /// connection is asked whether it is still there.
    /// </summary>
    private static async Task<string?> FindOneIdAsync(IEnumerable<GroupMember> members)
    {
        var clients = members.Where(static member => member.Client is not null);
        foreach (var same in clients.GroupBy(static member => (member.ClientId, member.Client!.Connection.LocalEndPoint)))
        {
            if (same.OrderByDescending(static member => member.Client!.SeenAt).Take(2).ToArray() is not [var last, var other]) continue;
            if (!await IsThereAsync(other).ConfigureAwait(false)) continue;
            return string.CompareOrdinal(last.Address, other.Address) < 0
                ? GroupContradiction.OfOneId(last, other)
                : GroupContradiction.OfOneId(other, last);
        }

        return null;
    }

    private static async Task<bool> IsThereAsync(GroupMember member)
    {
        var connection = member.Client!.Connection;
        try
        {
            // Any answer will do.
            await ConsumerInquiry.DemandAsync(connection, member.Consumer.GroupName, member.ClientId, AnswerLimit).ConfigureAwait(false);
            return connection.IsOpen;
        }
        catch (RemotingTimeoutException)
        {
            return false;
        }
    }
}
