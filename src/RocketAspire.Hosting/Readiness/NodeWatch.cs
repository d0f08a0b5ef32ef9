using RocketAspire.Clusters.Readiness;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Readiness;

/// <summary>Probes one node repeatedly, and writes each result into its <see cref="NodeState"/>. It skips a node that is down.</summary>
/// <param name="steady">The pause between the probes of a node that is ready.</param>
internal sealed class NodeWatch(IRocketMQNode node, Func<TimeSpan> steady, TimeProvider time)
{
    /// <summary>The pause between probes while the node starts, short because applications wait for it.</summary>
    private static readonly TimeSpan Starting = TimeSpan.FromMilliseconds(20);

    /// <summary>A longer pause while the node doesn't answer, which leaves the processor to its start.</summary>
    private static readonly TimeSpan Unreachable = TimeSpan.FromMilliseconds(50);

    /// <summary>A node that has not come after this long is not asked that often any more.</summary>
    private static readonly TimeSpan UsualStartTime = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestProbe = TimeSpan.FromSeconds(10);

    private readonly NodeStates _states = node.Cluster.NodeStates;
    private Turn _next = new();

    /// <summary>Returns when a probe that begins after this call has its result; at once for a node that is down.</summary>
    public async Task AskAgainAsync(CancellationToken cancellationToken)
    {
        if (node.State.IsDown) return;
        var turn = Volatile.Read(ref _next);
        turn.Wanted.TrySetResult();
        await turn.Done.Task.WaitAsync(LongestProbe, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task RunAsync(NodeProbe probe, CancellationToken cancellationToken)
    {
        var round = node.State.ProbeRound;
        var unreadySince = time.GetTimestamp();
        while (!cancellationToken.IsCancellationRequested)
        {
            var next = new Turn();
            var turn = Interlocked.Exchange(ref _next, next);
            var state = node.State;
            if (state.ProbeRound != round)
            {
                probe.Forget();
                (round, unreadySince) = (state.ProbeRound, time.GetTimestamp());
            }

            var pause = Timeout.InfiniteTimeSpan;
            if (!state.IsDown)
            {
                var result = await AskAsync(probe, cancellationToken).ConfigureAwait(false);
                _states.NoteProbe(node, round, result);
                if (result.Problem is null) unreadySince = time.GetTimestamp();
                pause = PauseAfter(result, time.GetElapsedTime(unreadySince));
            }

            turn.Done.SetResult();
            Task woken = Task.WhenAny(_states.WhenRoundEnds(node, round), next.Wanted.Task).WaitAsync(pause, time, cancellationToken);
            await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // Ends the WhenAny, which would otherwise stay attached to the end of the round.
            next.Wanted.TrySetResult();
        }
    }

    private static async Task<ProbeResult> AskAsync(NodeProbe probe, CancellationToken cancellationToken)
    {
        try
        {
            return await probe.CheckAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // Any failure counts as an answer: if the probe stopped asking, it would never learn that the node is well.
            return new($"can't be asked: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    private TimeSpan PauseAfter(ProbeResult result, TimeSpan unreadyFor)
    {
        if (result.Problem is null) return steady();
        if (unreadyFor > UsualStartTime) return Slow;
        return result.IsReachable ? Starting : Unreachable;
    }

    /// <summary>One probe, which a caller can ask for before its time.</summary>
    private sealed class Turn
    {
        public TaskCompletionSource Wanted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
