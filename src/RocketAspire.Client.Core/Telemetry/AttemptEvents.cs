using System.Diagnostics;

namespace RocketAspire.Client.Telemetry;

internal sealed class AttemptEvents(Activity span)
{
    /// <summary>OpenTelemetry's default limit. The span's attribute counts the later attempts too.</summary>
    private const int MostEvents = 128;

    private int _count;

    /// <param name="attempt">Its broker's name is empty when the send had no route.</param>
    public void Add(SendAttempt attempt, Exception? error)
    {
        _count++;
        span.SetTag("rocketmq.send.failed_attempts", _count);
        if (_count > MostEvents) return;
        // The collection leaves out a tag whose value is null.
        var tags = new ActivityTagsCollection(SpanTags.OfServer(attempt.Address))
        {
            ["rocketmq.broker.name"] = attempt.BrokerName.Length > 0 ? attempt.BrokerName : null,
            ["rocketmq.send.cause"] = attempt.Reason,
            ["error.type"] = error is null ? null : TelemetryObserver.ErrorType(error),
        };
        span.AddEvent(new("rocketmq.send.attempt_failed", tags: tags));
    }
}
