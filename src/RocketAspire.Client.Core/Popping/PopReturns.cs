using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Popping;

/// <summary>Settles messages that the application doesn't get, in the background. A stopping consumer waits for it.</summary>
internal sealed class PopReturns(ILogger logger)
{
    private readonly ConcurrentDictionary<Task, bool> _running = new();
    private readonly ConcurrentDictionary<Task, bool> _waitingPops = new();

    public void GiveBack(PopLease lease) => Settle(lease, lease.GiveBackAsync);

    /// <summary>Finishes a message that the subscription doesn't select.</summary>
    public void Skip(PopLease lease) => Track(RunAsync(lease, () => lease.AcknowledgeAsync()));

    /// <summary>Returns a message by this request. It logs a failure, after which the message comes again by itself.</summary>
    public void Settle(PopLease lease, Func<Task> request)
    {
        // The member's own pop may get the message, which would stay hidden if the connection closed before the answer.
        foreach (var pop in _waitingPops.Keys) Track(pop);
        Track(RunAsync(lease, request));
    }

    /// <summary>A stop waits for a pop that it may leave behind only when a message has gone back meanwhile.</summary>
    /// <param name="pop">Must not fail.</param>
    public void TrackPop(Task pop, bool mayBeLeft) => Track(pop, mayBeLeft ? _waitingPops : _running);

    /// <summary>Also waits for the work that ending work starts.</summary>
    public async Task WhenDoneAsync()
    {
        while (_running.Keys.Where(static task => !task.IsCompleted).ToList() is { Count: > 0 } running)
            await Task.WhenAll(running).ConfigureAwait(false);
    }

    /// <param name="task">Must not fail.</param>
    public void Track(Task task) => Track(task, _running);

    private static void Track(Task task, ConcurrentDictionary<Task, bool> tasks)
    {
        if (tasks.TryAdd(task, true)) _ = task.ContinueWith(ended => tasks.TryRemove(ended, out _), TaskScheduler.Default);
    }

    private async Task RunAsync(PopLease lease, Func<Task> request)
    {
        try
        {
            await request().ConfigureAwait(false);
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            Log.NotGivenBack(logger, lease.Message, e.Message);
        }
    }
}
