using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>Requests of one connection that wait for their answers. One timer for all of them, armed for the nearest deadline.</summary>
internal sealed class CallTable(TimeProvider time, string address) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, Call> _calls = [];
    private ITimer? _timer;
    private long _armedFor = long.MaxValue;
    private long _lastUnanswered = long.MinValue;
    private int _lastOpaque;
    private string? _closedReason;

    public int Count
    {
        get
        {
            lock (_gate) return _calls.Count;
        }
    }

    /// <summary>The timestamp at which the newest of the calls began that have timed out.</summary>
    public long LastUnanswered => Volatile.Read(ref _lastUnanswered);

    /// <summary>Gives the request its opaque and starts its clock.</summary>
    public Call Add(RemotingCommand request, TimeSpan timeout, CallPatience silenceLimit = default)
    {
        var now = time.GetTimestamp();
        var deadline = timeout == Timeout.InfiniteTimeSpan ? long.MaxValue : now + Ticks(timeout);
        var call = new Call(request.Code, timeout, deadline, now, silenceLimit);
        lock (_gate)
        {
            if (_closedReason is not null) throw new RemotingSendException(address, _closedReason);
            // A call that waits for very long may still hold the number when the counter comes round.
            do call.Opaque = ++_lastOpaque & int.MaxValue;
            while (!_calls.TryAdd(call.Opaque, call));
            request.Opaque = call.Opaque;
            if (call.Deadline < _armedFor) Arm(call.Deadline);
        }

        return call;
    }

    public void Complete(RemotingCommand response)
    {
        Call? call;
        lock (_gate) _calls.Remove(response.Opaque, out call);
        // This answer came after its call's timeout.
        call?.TrySetResult(response);
    }

    public void Remove(Call call)
    {
        lock (_gate) _calls.Remove(call.Opaque);
    }

    /// <summary>
    /// The timestamp at which the peer's silence exceeds a waiting call's limit; <see cref="long.MaxValue"/> when no call has a limit.
    /// </summary>
    /// <param name="heard">The timestamp of the last data from the peer.</param>
    public long SilentFrom(long heard)
    {
        var from = long.MaxValue;
        lock (_gate)
        {
            foreach (var call in _calls.Values)
            {
                if (call.SilenceLimit.Silence > TimeSpan.Zero)
                    from = Math.Min(from, Math.Max(heard, call.Started) + Ticks(call.SilenceLimit.Silence));
            }
        }

        return from;
    }

    /// <summary>Ends the calls that have a silence limit, as if they had timed out.</summary>
    /// <param name="replaced">Also ends calls that can be answered by no other server.</param>
    /// <returns>How many.</returns>
    public int GiveUp(bool replaced)
    {
        List<Call> ended;
        lock (_gate)
        {
            ended = [.. _calls.Values.Where(call => call.SilenceLimit.Silence > TimeSpan.Zero && (replaced || call.SilenceLimit.CanMove))];
            foreach (var call in ended) _calls.Remove(call.Opaque);
        }

        foreach (var call in ended)
            call.TrySetException(new RemotingTimeoutException(address, call.Code, time.GetElapsedTime(call.Started)));
        return ended.Count;
    }

    /// <summary>Fails all waiting calls and all later ones.</summary>
    public void Close(string reason)
    {
        List<Call> failed;
        lock (_gate)
        {
            if (_closedReason is not null) return;
            _closedReason = reason;
            failed = [.. _calls.Values];
            _calls.Clear();
            _timer?.Dispose();
            _timer = null;
        }

        foreach (var call in failed) call.TrySetException(new RemotingSendException(address, reason));
    }

    public void Dispose() => Close("closed");

    private long Ticks(TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);

    private void Arm(long deadline)
    {
        _armedFor = deadline;
        var due = time.GetElapsedTime(time.GetTimestamp(), deadline);
        // A timer counts whole milliseconds: rounding up avoids one that fires just before its deadline.
        due = TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling(due.TotalMilliseconds), 0, int.MaxValue));
        if (_timer is null) _timer = time.CreateTimer(static state => ((CallTable)state!).Sweep(), this, due, Timeout.InfiniteTimeSpan);
        else _timer.Change(due, Timeout.InfiniteTimeSpan);
    }

    private void Sweep()
    {
        List<Call>? expired = null;
        lock (_gate)
        {
            if (_closedReason is not null) return;
            var now = time.GetTimestamp();
            var next = long.MaxValue;
            foreach (var call in _calls.Values)
            {
                if (call.Deadline <= now) (expired ??= []).Add(call);
                else next = Math.Min(next, call.Deadline);
            }

            foreach (var call in expired ?? [])
            {
                _calls.Remove(call.Opaque);
                Volatile.Write(ref _lastUnanswered, Math.Max(_lastUnanswered, call.Started));
            }

            _armedFor = long.MaxValue;
            if (next != long.MaxValue) Arm(next);
        }

        foreach (var call in expired ?? []) call.TrySetException(new RemotingTimeoutException(address, call.Code, call.Timeout));
    }

    internal sealed class Call(int code, TimeSpan timeout, long deadline, long started, CallPatience silenceLimit)
        : QueuedCompletion<RemotingCommand>
    {
        public int Code { get; } = code;

        public TimeSpan Timeout { get; } = timeout;

        public long Deadline { get; } = deadline;

        public long Started { get; } = started;

        public CallPatience SilenceLimit { get; } = silenceLimit;

        public int Opaque { get; set; }
    }
}
