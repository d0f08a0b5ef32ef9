using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client.Sending;

internal sealed class SendState
{
    private const short FirstPauseMs = 50;
    private const short LongestPauseMs = 500;

    // A busy sender begins its next send on the thread on which the last one ended.
    [ThreadStatic]
    private static SendState? _spare;

    private TimeProvider _time = TimeProvider.System;
    private TimeSpan _limit;
    private long _started;
    private List<SendAttempt>? _tried;
    private short _pauseMs;

    private SendState()
    {
    }

    public SendKind Kind { get; private set; }

    public SendObservation? Observation { get; private set; }

    /// <summary>The failed attempts in order. Consecutive equal failures are one entry with a count.</summary>
    public IReadOnlyList<SendAttempt> Tried => _tried ?? (IReadOnlyList<SendAttempt>)[];

    /// <summary>An attempt of the send pipeline's earlier tries that may have stored the message. It doesn't steer this try.</summary>
    public SendAttempt? Earlier { get; set; }

    /// <summary>The attempts that an exception lists.</summary>
    public IReadOnlyList<SendAttempt> History => Earlier is null ? Tried : [Earlier, .. Tried];

    /// <summary>One of the attempts may have stored the message.</summary>
    public bool MayBeStored => Earlier is not null || _tried?.Exists(static attempt => attempt.MayBeStored) == true;

    /// <summary>The number of attempts that count towards <see cref="RocketMQProducerOptions.MaxRetries"/>.</summary>
    public int Counted { get; set; }

    public Exception? LastError { get; set; }

    /// <summary>One-way sends only: the request has been sent.</summary>
    public bool Sent { get; set; }

    public TimeSpan Took => _time.GetElapsedTime(_started);

    public TimeSpan Left => _limit - Took;

    public static SendState Begin(TimeProvider time, TimeSpan limit, SendKind kind, SendObservation? observation)
    {
        var state = _spare ?? new SendState();
        _spare = null;
        (state._time, state._limit, state.Kind, state.Observation) = (time, limit, kind, observation);
        (state._started, state._pauseMs, state.Counted, state.Sent) = (time.GetTimestamp(), FirstPauseMs, 0, false);
        return state;
    }

    /// <summary>The send has ended, and another one may use this object.</summary>
    public void End()
    {
        (_time, _tried, Earlier, LastError, Observation) = (TimeProvider.System, null, null, null, null);
        _spare = this;
    }

    /// <summary>Limits a timeout to the remaining time, but returns at least 1 ms.</summary>
    public TimeSpan Within(TimeSpan most) =>
        Left is var left && left < most
            ? left > TimeSpan.Zero
                ? left
                : TimeSpan.FromMilliseconds(1)
            : most;

    /// <summary>Shows a failure in the send's span that <see cref="Tried"/> doesn't list: a final refusal, or a missing route.</summary>
    public void Trace(Exception error, string brokerName = "", string? address = null) =>
        Observation?.Events?.Add(new(brokerName, address, null, error.Message), error);

    public void Note(SendAttempt attempt, Exception? error = null)
    {
        Observation?.Events?.Add(attempt, error);
        _tried ??= [];
        if (_tried.Count > 0 && _tried[^1] is var last && last with { Times = 1 } == attempt)
            _tried[^1] = last with { Times = last.Times + 1 };
        else
            _tried.Add(attempt);
    }

    public bool HasTried(string brokerName) => QueueChoice.HasTried(Tried, brokerName);

    /// <summary>Waits before the next attempt, with a growing delay. False: the remaining time is too short.</summary>
    public async ValueTask<bool> PauseAsync(TimeSpan atLeast, CancellationToken cancellationToken)
    {
        var pause = TimeSpan.FromMilliseconds(Math.Max(_pauseMs, atLeast.TotalMilliseconds));
        _pauseMs = (short)Math.Min(_pauseMs * 2, LongestPauseMs);
        if (pause >= Left) return false;
        await Task.Delay(pause, _time, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
