using System.Runtime.CompilerServices;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

internal sealed class SurvivalScope(RocketMQClusterHandle cluster, IServiceProvider host, RocketMQFailoverOptions options)
{
    /// <summary>
    /// Aspire shows a service as running long before it has started on a busy machine. It may also refer to a group that it doesn't use,
    /// so this wait fails nothing.
    /// </summary>
    public static readonly TimeSpan TimeToJoin = TimeSpan.FromMinutes(2);

    /// <summary>Outlasts three retries (100 s), and the locks or pops of a crashed consumer (80 s).</summary>
    private static readonly TimeSpan ShortestEffectTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public RocketMQClusterHandle Cluster => cluster;

    public IServiceProvider Host => host;

    public RocketMQFailoverOptions Options => options;

    /// <summary>Only the application's end cancels a command, because a cancelled kill or start may still take effect.</summary>
    public CancellationToken Stopping { get; } = HostTask.StoppingOf(host);

    public List<string> Notes { get; } = [];

    /// <summary>How long an order may take to reach a topic. The time that the healthy round has needed is added to it.</summary>
    public TimeSpan TimeToTopic { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>When the last round with a fault has begun.</summary>
    public DateTimeOffset FaultBegan { get; set; }

    public TimeSpan EffectTimeout => options.EffectTimeout ?? AtLeast(ShortestEffectTimeout);

    public static string Seconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0} s");

    public static ConfiguredTaskAwaitable PauseAsync(CancellationToken token) => Task.Delay(Pause, token).ConfigureAwait(false);

    /// <summary>The cluster's limit for waits, or the given one if that is longer.</summary>
    public TimeSpan AtLeast(TimeSpan limit) =>
        cluster.WaitTimeout == Timeout.InfiniteTimeSpan || cluster.WaitTimeout > limit ? cluster.WaitTimeout : limit;

    public WaitLimit Begin(TimeSpan limit) => new(limit, cluster.IsDebugged);

    public void Say(string line) => cluster.Resource.Notices.Say($"{cluster.Resource.Name} failover test: {line}");

    /// <summary>Logs the sentence once, and keeps it for the result.</summary>
    public void Note(string sentence)
    {
        if (Notes.Contains(sentence)) return;
        Notes.Add(sentence);
        Say(sentence);
    }

    /// <param name="whyNot">Returns null when the wait is over.</param>
    /// <returns>Null, or the last reason when the limit has passed.</returns>
    public async Task<string?> TryUntilAsync(TimeSpan limit, Func<Task<string?>> whyNot, CancellationToken token)
    {
        var wait = Begin(limit);
        while (true)
        {
            var reason = await whyNot().ConfigureAwait(false);
            if (reason is null || wait.HasPassed()) return reason;
            await PauseAsync(token);
        }
    }

    public async Task UntilAsync(string what, TimeSpan limit, Func<Task<string?>> whyNot, CancellationToken token)
    {
        var reason = await TryUntilAsync(limit, whyNot, token).ConfigureAwait(false);
        if (reason is not null) throw new TimeoutException($"waited {Seconds(limit)} for {what}: {reason}");
    }
}
