using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Health;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// Reads the runtime information of brokers. A broker can take many seconds for it, so the request may outlast its poll, and a later poll
/// shows the answer. Each broker has at most one such request open.
/// </summary>
internal sealed class RuntimeReader(TimeProvider time)
{
    /// <summary>How long a poll waits for the request that it has sent.</summary>
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, (Task<Reading> Newest, Reading? Before)> _nodes = new(StringComparer.Ordinal);

    public void Forget(string address) => _nodes.TryRemove(address, out _);

    /// <summary>Adds the newest figures to a broker that runs. Without an answer they are unknown, and its health stays.</summary>
    public async Task<BrokerState> AddAsync(RocketMQConnection connection, BrokerState node, CancellationToken cancellationToken)
    {
        var isKnown = _nodes.TryGetValue(node.Address, out var state);
        var last = isKnown && state.Newest.IsCompletedSuccessfully ? await state.Newest.ConfigureAwait(false) : state.Before;
        if (isKnown && (!state.Newest.IsCompleted || time.GetUtcNow() < last?.NextAt)) return With(node, last, isLate: true);

        var newest = ReadAsync(connection, node.Address, cancellationToken);
        _nodes[node.Address] = (newest, last);
        try
        {
            return With(node, await newest.WaitAsync(PollWait, time, cancellationToken).ConfigureAwait(false), isLate: false);
        }
        catch (TimeoutException)
        {
            return With(node, last, isLate: true);
        }
    }

    private static BrokerState With(BrokerState node, Reading? reading, bool isLate) => node with
    {
        Runtime = reading?.Runtime ?? node.Runtime,
        ClockAhead = reading?.ClockAhead,
        RuntimeProblem = reading?.Problem,
        RuntimeAt = reading?.At,
        IsRuntimeLate = isLate,
    };

    private async Task<Reading> ReadAsync(RocketMQConnection connection, string address, CancellationToken cancellationToken)
    {
        var asked = time.GetUtcNow();
        var (runtime, failure) = await ClusterAnswer.OfAsync(BrokerRuntime.ReadAsync(connection, address, cancellationToken))
            .ConfigureAwait(false);
        if (failure is not null) return new(null, null, failure.Message, null, null);

        var answered = time.GetUtcNow();
        // A slow broker rests for as long as it has worked, so that the console doesn't keep one of its cores busy.
        var took = answered - asked;
        var ahead = ClockRule.LeastAhead(runtime!, asked, answered);
        return new(runtime, ahead, null, took > PollWait ? answered + took : null, answered);
    }

    /// <param name="NextAt">The earliest time for the next request; null: the next poll.</param>
    private sealed record Reading(
        IReadOnlyDictionary<string, string>? Runtime, TimeSpan? ClockAhead, string? Problem, DateTimeOffset? NextAt, DateTimeOffset? At);
}
