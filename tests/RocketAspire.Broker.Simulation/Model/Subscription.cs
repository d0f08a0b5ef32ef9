namespace RocketAspire.Broker.Simulation.Model;

internal enum Reading
{
    Pull,
    Pop,
    OrderedPop,
    Lite,
}

/// <summary>What one group has had of one message.</summary>
internal sealed class Progress
{
    public bool WasDelivered { get; set; }

    /// <summary>The group has acknowledged it or skipped it, or may have.</summary>
    public bool IsDone { get; set; }

    /// <summary>A reset has made it due again. A fault may undo the reset.</summary>
    public bool IsRewound { get; set; }

    /// <summary>Unix milliseconds from which it may come again, unless it is done.</summary>
    public long InvisibleUntil { get; set; }

    /// <summary>It was delivered more than once, so the broker has made a copy of it.</summary>
    public bool WasRepeated { get; set; }

    /// <summary>Something has happened that lets it come again at any time.</summary>
    public bool MayRepeat { get; set; }

    public bool IsOwed => !IsDone || IsRewound;
}

/// <summary>One group that reads one topic.</summary>
internal sealed class Subscription(string group, string topic, Reading reading)
{
    private readonly Dictionary<int, Progress> _progress = [];

    public string Group => group;

    public string Topic => topic;

    public Reading Reading => reading;

    /// <summary>Whether a pop may have taken messages that the consumer never saw.</summary>
    public bool HasLostAnswer { get; set; }

    /// <summary>An operator acts while the group consumes, so any message may come again.</summary>
    public bool MayRepeatAll { get; set; }

    /// <summary>It has renewed a receipt from before a cut of the log, which brings back the message that has that place now.</summary>
    public bool HasRenewedLost { get; set; }

    public Progress this[SentMessage message] =>
        _progress.TryGetValue(message.Id, out var known) ? known : _progress[message.Id] = new Progress();

    public override string ToString() => $"{group[..Math.Min(group.Length, 12)]} ({reading} of {topic})";
}
