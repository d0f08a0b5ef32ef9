using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Common;

/// <summary>
/// Logs one warning when repeated work keeps failing, and one line when the failure ends. An outage makes many kinds of work fail at about
/// the same time, so they share these two lines. A name such as "querying routes" identifies the work.
/// </summary>
/// <remarks>
/// Only heartbeats and route queries report an unreachable node. They repeat soon and return at once, so they also notice the end of the
/// failure, while a pull may wait long for its answer.
/// </remarks>
internal sealed class FailureLog(TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan DelayBeforeWarning = TimeSpan.FromSeconds(2);

    // A later failure gets its own warning, so that one node that stays away hides no other failure.
    private static readonly TimeSpan SameOutage = TimeSpan.FromSeconds(45);

    // Work that isn't repeated for this long is no longer needed.
    private static readonly TimeSpan Abandoned = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Failure> _failures = new(StringComparer.Ordinal);

    public ILogger Logger => logger;

    /// <summary>Names work without which a group gets no messages, so that the health check finds its failure.</summary>
    public static string Reading(string group, string topic, string brokerName) => $"reading {topic} from {brokerName} for group {group}";

    /// <inheritdoc cref="Reading"/>
    public static string Locking(string group, string brokerName) => $"changing the queue locks of group {group} at {brokerName}";

    /// <inheritdoc cref="Reading"/>
    public static string Assigning(string group, string topic) => $"assigning the queues of {topic} in group {group}";

    /// <summary>Names the sends of a topic to a broker group, so that the health check finds their failure.</summary>
    public static string Sending(string topic, string brokerName) => $"sending to {topic} at {brokerName}";

    /// <summary>Names the commits of a group at a broker group.</summary>
    public static string Storing(string group, string brokerName) => $"storing the progress of group {group} at {brokerName}";

    /// <summary>Names the heartbeats to a broker.</summary>
    public static string Reaching(string address) => $"reaching broker {address}";

    /// <summary>
    /// Notes a failed request to a broker. The heartbeats report a broker that answers nothing, and notice its return. So a request without
    /// an answer counts only while they pass.
    /// </summary>
    public void RequestFailed(string work, Exception error)
    {
        if (!Failures.IsTransport(error))
        {
            Failed(work, error);
            return;
        }

        var address = (error as RemotingTimeoutException)?.Address ?? (error as RemotingSendException)?.Address;
        lock (_gate)
        {
            if (address is null || _failures.ContainsKey(Reaching(address))) Log.AttemptFailed(logger, work, error.Message);
            else Note(work, ReasonOf(error), null, endsWith: Reaching(address));
        }
    }

    /// <summary>Notes a failed attempt. A lack of memory, and a refusal that doesn't pass by itself, get their warning at once.</summary>
    public void Failed(string work, Exception error) =>
        Note(work, ReasonOf(error), error is RocketMQException { IsTransient: false } or OutOfMemoryException ? KindOf(error) : null);

    public void Failed(string work, string reason) => Note(work, reason, null);

    /// <summary>Warns at the first failed attempt, and again only for another kind of failure.</summary>
    public void Warn(string work, Exception error) => Note(work, ReasonOf(error), Failures.IsTransient(error) ? "" : KindOf(error));

    /// <summary>The work has succeeded, or is no longer needed.</summary>
    public void Ended(string work)
    {
        lock (_gate)
        {
            if (_failures.Count == 0) return;
            var hasFailed = _failures.ContainsKey(work);
            Remove(work);
            foreach (var (other, failure) in _failures)
            {
                if ((hasFailed && failure.EndsWith == work) || time.GetElapsedTime(failure.Last) > Abandoned) Remove(other);
            }
        }
    }

    /// <summary>Why the work keeps failing for a cause that can pass by itself; null: it doesn't.</summary>
    public string? LastingReason(string work)
    {
        lock (_gate) return _failures.GetValueOrDefault(work) is { Warning.Kind: null } failure ? failure.Reason : null;
    }

    private static string ReasonOf(Exception error) => ((error as RocketMQException)?.Explanation ?? error.Message).ReplaceLineEndings(" ");

    private static string KindOf(Exception error) => $"{error.GetType().Name} {(error as RocketMQResponseException)?.Code}";

    /// <param name="kind">Identifies a failure that needs its own warning; null: it may be part of an outage.</param>
    /// <param name="endsWith">Other work whose failure, if it has one, is the cause of this one.</param>
    private void Note(string work, string reason, string? kind, string? endsWith = null)
    {
        Log.AttemptFailed(logger, work, reason);
        lock (_gate)
        {
            var now = time.GetTimestamp();
            var known = _failures.GetValueOrDefault(work);
            var (since, warning) = (known?.Since ?? now, known?.Warning);
            if (kind is not null && kind != warning?.Kind)
            {
                warning = Report(work, reason, since, kind);
            }
            else if (warning is null && time.GetElapsedTime(since, now) >= DelayBeforeWarning)
            {
                warning = _failures.Values.Select(static other => other.Warning)
                    .FirstOrDefault(other => other is { Kind: null } && time.GetElapsedTime(other.Since, since) < SameOutage)
                    ?? Report(work, reason, since, null);
            }

            _failures[work] = new(since, now, reason, warning, endsWith);
        }
    }

    private Warning Report(string work, string reason, long since, string? kind)
    {
        Log.FailureLasts(logger, work, reason);
        return new(work, since, kind);
    }

    private void Remove(string work)
    {
        if (_failures.Remove(work, out var ended) && ended.Warning is { } warning && _failures.Values.All(one => one.Warning != warning))
            Log.FailureEnded(logger, warning.Work, (long)time.GetElapsedTime(warning.Since).TotalSeconds);
    }

    private sealed record Failure(long Since, long Last, string Reason, Warning? Warning, string? EndsWith);

    private sealed record Warning(string Work, long Since, string? Kind);
}
