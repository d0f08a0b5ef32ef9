namespace RocketAspire.Broker.Replication;

internal enum GateState
{
    /// <summary>The master may lack confirmed bytes and hasn't heard enough slaves to know.</summary>
    Closed,

    /// <summary>One slave is sending back what the master lost.</summary>
    Copying,

    /// <summary>The master holds all that was confirmed and takes writes.</summary>
    Open,
}

/// <summary>
/// Keeps a master that may have lost bytes from writing until it has heard enough slaves. With several slaves, any quorum of them may have
/// confirmed a byte. The gate therefore waits until the unheard slaves are too few for a quorum, then copies from the slave with the
/// longest log. It does no I/O and reads no clock.
/// </summary>
/// <param name="state">Where it starts: <see cref="GateState.Open"/> for a master that can't have lost anything.</param>
/// <param name="slavesExpected">All slaves of the group; at least one is assumed.</param>
/// <param name="forgetAfter">A slave that is silent for this long counts as unheard.</param>
internal sealed class MasterGate(GateState state, int slavesExpected, int slavesToHear, TimeSpan forgetAfter)
{
    private const string WhyItWaits =
        "this master may lack messages that a slave confirmed (allowUncleanMaster=true would go on without them)";

    private readonly int _slavesExpected = Math.Max(1, slavesExpected);
    private readonly int _slavesToHear = Math.Max(1, slavesToHear);

    // What each slave said last. One that fell silent is forgotten: it can neither be copied from nor counted.
    private readonly Dictionary<long, Heard> _heard = [];

    public GateState State { get; private set; } = state;

    /// <summary>Why the gate isn't open, as a message for users; empty when it is.</summary>
    public string Reason { get; private set; } = state == GateState.Open ? "" : $"no slave has been heard yet: {WhyItWaits}";

    /// <summary>The slave that sends bytes back, while copying.</summary>
    public long? CopyingFrom { get; private set; }

    /// <summary>How many slaves have to be heard so that none of the others can hold a confirmed byte alone.</summary>
    /// <param name="acksNeeded">
    /// How many slaves confirm a byte before the producer is answered. With 0 nothing was promised, so any one slave's copy is enough.
    /// </param>
    public static int SlavesToHear(int slavesExpected, int acksNeeded) =>
        acksNeeded == 0 ? 1 : Math.Clamp(slavesExpected - acksNeeded + 1, 1, Math.Max(1, slavesExpected));

    /// <summary>Handles a slave's handshake. <paramref name="decided"/> is the action that the two logs alone call for.</summary>
    /// <returns>The action for the slave. The caller checks <see cref="State"/> afterwards, because the gate may have opened.</returns>
    public ReplicationAction OnSlave(long slaveId, LogSummary slave, ReplicationAction decided, TimeSpan now)
    {
        if (State == GateState.Open) return decided;
        Forget(now);
        switch (decided)
        {
            case ReplicationAction.StreamFrom or ReplicationAction.ResetSlave or ReplicationAction.CopyBackToMaster:
                // Only a slave that is to copy back has something that this master lacks.
                _heard[slaveId] = new(slave.LastTerm, slave.MaxOffset, HasMore: decided is ReplicationAction.CopyBackToMaster, now);
                return TryOpen(slaveId, decided);
            case ReplicationAction.Refuse refuse:
                Reason = $"slave {slaveId} can't be agreed with: {refuse.Reason}";
                return decided;
            default:
                return decided;
        }
    }

    /// <summary>A slave that can't compare histories (Apache's) connected and reports no more than the master holds.</summary>
    public void OnPlainSlave(long slaveId, long reportedOffset, TimeSpan now)
    {
        if (State != GateState.Open)
        {
            Forget(now);
            _heard[slaveId] = new(0, reportedOffset, HasMore: false, now);
            TryOpen(slaveId, new ReplicationAction.StreamFrom(reportedOffset));
        }
    }

    /// <summary>Bytes came from the slave that is copied from: it is alive.</summary>
    public void OnProgress(long slaveId, TimeSpan now)
    {
        if (CopyingFrom == slaveId && _heard.TryGetValue(slaveId, out var heard)) _heard[slaveId] = heard with { At = now };
    }

    /// <summary>An administrator decided to continue with what is here.</summary>
    public void OpenUncleanly()
    {
        State = GateState.Open;
        Reason = "";
        CopyingFrom = null;
    }

    private ReplicationAction TryOpen(long slaveId, ReplicationAction decided)
    {
        // An empty slave may have been wiped with this master, so it counts only when it is the only slave.
        var witnesses = _heard.Values.Count(heard => heard.End > 0);
        if (witnesses < _slavesToHear && _heard.Count < _slavesExpected)
        {
            State = GateState.Closed;
            Reason = $"heard {witnesses} of {_slavesToHear} slaves that hold anything: {WhyItWaits}";
            return new ReplicationAction.Wait(Reason);
        }
        if (!_heard.Values.Any(heard => heard.HasMore))
        {
            OpenUncleanly();
            return decided;
        }
        var source = CopyingFrom is { } current && _heard[current].HasMore ? current : Furthest();
        CopyingFrom = source;
        State = GateState.Copying;
        Reason = $"slave {source} is sending back what this master lost, up to {_heard[source].End}";
        return source == slaveId ? decided : new ReplicationAction.Wait(Reason);
    }

    private long Furthest() =>
        _heard.Where(pair => pair.Value.HasMore)
            .OrderByDescending(pair => pair.Value.LastTerm).ThenByDescending(pair => pair.Value.End).First().Key;

    private void Forget(TimeSpan now)
    {
        foreach (var (slaveId, heard) in _heard)
        {
            if (now - heard.At > forgetAfter) _heard.Remove(slaveId);
        }
        if (CopyingFrom is { } source && !_heard.ContainsKey(source))
        {
            CopyingFrom = null;
            State = GateState.Closed;
            Reason = $"slave {source} fell silent while it was sending back what this master lost";
        }
    }

    private readonly record struct Heard(int LastTerm, long End, bool HasMore, TimeSpan At);
}
