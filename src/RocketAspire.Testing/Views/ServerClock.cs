using System.Diagnostics;
using RocketAspire.Broker;
using RocketAspire.Broker.Replication;
using RocketAspire.Faults;

namespace RocketAspire.Testing.Views;

/// <summary>Moves the brokers' clock, and waits until the brokers have done what is due by it.</summary>
internal sealed class ServerClock(ShiftedTimeProvider time, TopicView topics)
{
    // A broker that stops, or whose disk is slow, doesn't finish its step.
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(500);

    // A checker may answer "unknown", which leaves no trace at the broker.
    private static readonly TimeSpan CheckerTime = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _checks = Task.CompletedTask;
    private long _deliveredUntilMs;

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The brokers have delivered all timed messages up to this time.</summary>
    public long DeliveredUntilMs => Volatile.Read(ref _deliveredUntilMs);

    public void Advance(TimeSpan by)
    {
        lock (_gate)
        {
            time.Offset += by;
            var steps = Leaders().Select(static node => Task.WhenAll(node.Pending.DeliverDueAsync(), CheckAsync(node)));
            _checks = Task.WhenAll([_checks, QuietlyAsync(Task.WhenAll(steps).WaitAsync(StepTime + CheckerTime))]);
        }
    }

    /// <summary>Moves the clock just beyond this time, unless it is there.</summary>
    public void AdvanceTo(long dueMs) => Advance(TimeSpan.FromMilliseconds(Math.Max(0, dueMs + 1 - NowMs)));

    /// <summary>Returns null when all that is due is in its queues, else the reason.</summary>
    public async Task<string?> CatchUpAsync(CancellationToken cancellationToken)
    {
        await Volatile.Read(ref _checks).WaitAsync(cancellationToken).ConfigureAwait(false);
        var now = NowMs;
        try
        {
            await Task.WhenAll(Leaders().Select(static node => node.Pending.DeliverDueAsync())).WaitAsync(StepTime, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or IOException)
        {
            return "a broker is still delivering the messages that are due";
        }

        foreach (var (group, node) in topics.Serving())
        {
            if (node.Replication.Role == ReplicationRole.Follower) return $"{group} has no leader";
            if (!await TopicView.DispatchAsync(node).ConfigureAwait(false)) return $"{group} has stored messages that aren't readable yet";
        }

        Volatile.Write(ref _deliveredUntilMs, now);
        return null;
    }

    private static async Task CheckAsync(EmbeddedBroker node)
    {
        if (!await node.Pending.CheckTransactionsAsync().ConfigureAwait(false)) return;
        for (var asked = Stopwatch.GetTimestamp(); node.Pending.OpenTransactions.Any() && Stopwatch.GetElapsedTime(asked) < CheckerTime;)
            await Task.Delay(1).ConfigureAwait(false);
    }

    /// <summary>The next look meets the cause of a failure again, and reports it.</summary>
    private static async Task QuietlyAsync(Task work) => await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private List<EmbeddedBroker> Leaders() => [.. topics.Serving().Select(static serving => serving.Node).Where(TopicView.Leads)];
}
