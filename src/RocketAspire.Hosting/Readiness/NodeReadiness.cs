using RocketAspire.Clusters.Readiness;

namespace RocketAspire.Hosting.Readiness;

/// <summary>What is known of one node.</summary>
/// <param name="Own">What is wrong with the node itself. A name server that misses a broker is well.</param>
/// <param name="Whole">What is missing for the cluster.</param>
/// <param name="Leads">Whether the node is the elected leader of its group.</param>
/// <param name="Epoch">Grows when the node restarts or returns, and when it gains or loses the lead.</param>
/// <param name="WasReady">Whether the node has been well since it started or returned.</param>
internal sealed record NodeStatus(string? Own, string? Whole, bool Leads = false, int Epoch = 0, bool WasReady = false)
{
    /// <summary>Whether its process runs and has answered the last check.</summary>
    public bool Answers { get; init; }

    /// <inheritdoc cref="ProbeResult.Takeover"/>
    public ReportedTakeover? Takeover { get; init; }
}

/// <summary>Asks one node again and again whether it is ready.</summary>
/// <param name="steady">The pause between the checks of a node that is ready.</param>
/// <param name="changed">Called after each change of <see cref="Status"/>.</param>
internal sealed class NodeReadiness(TimeSpan steady, Action changed, TimeProvider time)
{
    private const string NotAsked = "has not answered yet";

    /// <summary>The pause between checks while the node starts, short because applications wait for it.</summary>
    private static readonly TimeSpan Starting = TimeSpan.FromMilliseconds(20);

    /// <summary>A longer pause while the node doesn't answer, which leaves the processor to its start.</summary>
    private static readonly TimeSpan Unreachable = TimeSpan.FromMilliseconds(50);

    /// <summary>A node that has not come after this long is not asked that often any more.</summary>
    private static readonly TimeSpan UsualStartTime = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestCheck = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private TaskCompletionSource _forgotten = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The caller of AskAgainAsync completes the first, and the next answer the second.
    private TaskCompletionSource _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile NodeStatus _status = new(NotAsked, NotAsked);
    private string? _downBecause;

    public NodeStatus Status => _status;

    /// <summary>The timestamp at which the node last went down or came back; 0 if it never did.</summary>
    public long WentOrCameAt { get; private set; }

    /// <summary>Drops what is known of the node, and asks it again at once.</summary>
    /// <param name="isItself">Whether its own process is started anew, not only one that it depends on.</param>
    public void Forget(bool isItself = true)
    {
        lock (_gate)
        {
            var problem = _downBecause ?? NotAsked;
            _status = isItself ? new(problem, problem, Epoch: _status.Epoch + 1) : _status with { Whole = problem };
            _forgotten.SetResult();
            _forgotten = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        changed();
    }

    /// <summary>Records that the node has ended, is paused or is isolated. Such a node isn't asked, because it may still answer.</summary>
    /// <param name="reason">Null when the node is back.</param>
    /// <returns>Whether that is news.</returns>
    public bool SetDown(string? reason)
    {
        lock (_gate)
        {
            if (_downBecause == reason) return false;
            if (_downBecause is null || reason is null) WentOrCameAt = time.GetTimestamp();
            _downBecause = reason;
        }

        Forget();
        return true;
    }

    /// <summary>Returns when a check that begins after this call has its result; at once for a node that is down.</summary>
    public async Task AskAgainAsync(CancellationToken cancellationToken)
    {
        Task answered;
        lock (_gate)
        {
            answered = _downBecause is null ? _answered.Task : Task.CompletedTask;
            _wanted.TrySetResult();
        }

        await answered.WaitAsync(LongestCheck, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task RunAsync(NodeProbe probe, CancellationToken cancellationToken)
    {
        var since = time.GetTimestamp();
        while (!cancellationToken.IsCancellationRequested)
        {
            Task forgotten;
            bool isDown;
            TaskCompletionSource answered, wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (_gate)
            {
                (forgotten, isDown, answered, _wanted) = (_forgotten.Task, _downBecause is not null, _answered, wanted);
                _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            var pause = Timeout.InfiniteTimeSpan;
            if (!isDown)
            {
                var result = await AskAsync(probe, cancellationToken).ConfigureAwait(false);
                Note(result, forgotten);
                if (result.Problem is null) since = time.GetTimestamp();
                pause = result.Problem is null ? steady
                    : time.GetElapsedTime(since) > UsualStartTime ? Slow
                    : result.IsReachable ? Starting : Unreachable;
            }

            answered.SetResult();
            Task woken = Task.WhenAny(forgotten, wanted.Task).WaitAsync(pause, time, cancellationToken);
            await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            wanted.TrySetResult();
            if (!forgotten.IsCompleted) continue;
            probe.Forget();
            since = time.GetTimestamp();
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

    private void Note(ProbeResult result, Task forgotten)
    {
        lock (_gate)
        {
            // The answer of a process that has ended meanwhile says nothing of the next.
            if (forgotten.IsCompleted) return;
            var (before, own, leads) = (_status, result.IsAboutOthers ? null : result.Problem, result.Leads ?? _status.Leads);
            _status = new(own, result.Problem, leads, before.Epoch + (leads == before.Leads ? 0 : 1), before.WasReady || own is null)
            {
                Answers = result.IsReachable,
                Takeover = result.Takeover,
            };
            if (_status == before) return;
        }

        changed();
    }
}
