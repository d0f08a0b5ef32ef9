using RocketAspire.Client;
using RocketAspire.Platform;

namespace RocketAspire.Console.Cluster;

/// <summary>An administrator has removed the cluster or changed its connection while its pages were open.</summary>
public sealed class ClusterRemovedException() : RocketMQException("this cluster was removed from the console, or has another connection")
{
    public override string Advice => "load this page again, or choose another cluster on the page All clusters";
}

/// <summary>Reads the state of the cluster every few seconds. All pages of all users share the result.</summary>
/// <remarks>So the load on the cluster doesn't grow with the number of open pages.</remarks>
public sealed class ClusterPoller(
    ConsoleOptions options,
    ClusterReader reader,
    RateRecorder recorder,
    TimeProvider time,
    ILogger<ClusterPoller> logger
)
{
    /// <summary>The poller reads the larger tables only with each third poll, after a change, and when a broker joins or leaves.</summary>
    private const int PollsPerTables = 3;

    /// <summary>Per 100 topics, one more poll passes between two readings of the lists of topics and groups.</summary>
    private const int TopicsPerPoll = 100;
    private const int MaxPollsPerLists = 15;

    private readonly WakeSignal _pollRequested = new(TimeProvider.System);
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ClusterSnapshot _current = ClusterSnapshot.Empty;
    private int _polls;
    private int _pollsSinceLists = int.MaxValue;
    private bool _wantsTables;

    /// <summary>Raised after each poll, on the poller's thread.</summary>
    public event Action? Changed;

    public ClusterSnapshot Current => _current;

    internal GroupRowReader Groups => reader.Groups;

    internal TopicRowReader Topics => reader.Topics;

    /// <summary>Starts the next poll immediately and includes all tables and lists.</summary>
    public void PollNow()
    {
        _wantsTables = true;
        _pollRequested.Set();
    }

    /// <summary>Waits up to 4 s for the first poll, so that the first page can show data.</summary>
    public async Task WaitForFirstPollAsync()
    {
        await Task.WhenAny(_first.Task, Task.Delay(TimeSpan.FromSeconds(4), time)).ConfigureAwait(false);
    }

    /// <summary>Tells open pages that their cluster is no longer polled.</summary>
    public void End()
    {
        _current = _current with { Problem = new ClusterRemovedException() };
        Changed?.Invoke();
    }

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        // Lets the host start listening before the first poll.
        await Task.Yield();
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await PollAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // An unexpected answer of the cluster must not end the polling.
                Log.PollFailed(logger, e);
                _current = _current with { At = time.GetUtcNow(), Problem = e };
            }

            _first.TrySetResult();
            Changed?.Invoke();
            await _pollRequested.WaitAsync(options.PollInterval, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        var last = _current;
        var next = await reader.ReadNodesAsync(last, cancellationToken).ConfigureAwait(false);
        if (next.Problem is { } problem)
        {
            if (last.Problem is null) Log.ClusterUnavailable(logger, problem.Message);
            _current = next;
            return;
        }

        if (last.Problem is not null) Log.ClusterAvailable(logger);
        var changedShape = !last.Nodes.Select(Shape).SequenceEqual(next.Nodes.Select(Shape));
        if (_wantsTables || changedShape || _polls % PollsPerTables == 0)
        {
            var lists =
                _wantsTables
                || changedShape
                || _pollsSinceLists >= Math.Min(MaxPollsPerLists, PollsPerTables + (last.Topics.Count / TopicsPerPoll));
            _wantsTables = false;
            next = await reader.ReadTablesAsync(next, lists, cancellationToken).ConfigureAwait(false);
            if (lists) _pollsSinceLists = 0;
        }

        await recorder.RecordAsync(next, cancellationToken).ConfigureAwait(false);
        _polls++;
        if (_pollsSinceLists < int.MaxValue) _pollsSinceLists++;
        _current = next;
    }

    private static (string Address, long Id, BrokerHealth Health) Shape(BrokerState node) => (node.Address, node.Id, node.Health);
}
