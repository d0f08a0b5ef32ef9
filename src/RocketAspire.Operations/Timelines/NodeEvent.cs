using System.Globalization;

namespace RocketAspire.Operations.Timelines;

/// <summary>One entry of a cluster's time line.</summary>
/// <remarks>
/// When an entry corrects the time of a loss, the console replaces the earlier one, and the AppHost adds a line that begins with
/// "correction".
/// </remarks>
/// <param name="Text">One of <see cref="EventTexts"/>.</param>
/// <param name="Group">Empty for a name server.</param>
public sealed record NodeEvent(DateTimeOffset At, string Text, string Node, string Group)
{
    /// <summary>For a new leader: one of <see cref="EventTexts"/> about the time without one, and that time.</summary>
    public (string Text, TimeSpan Length)? Gap { get; init; }

    /// <summary>The term of a new leader. Apache's brokers report none.</summary>
    internal int? Term { get; init; }

    /// <summary>The earlier entry about the same loss, which has the time at which the loss was noticed.</summary>
    internal NodeEvent? Corrects { get; init; }

    public bool IsLoss => Text is EventTexts.Lost or EventTexts.Down;

    /// <summary>False for a state that was found at the first look, and began at an unknown time.</summary>
    public bool IsChange => Text is not (EventTexts.Down or EventTexts.Leads);

    /// <param name="time">The reader's form of <see cref="At"/>.</param>
    /// <param name="translate">Returns a text in the reader's language.</param>
    public string Describe(string time, Func<string, string> translate)
    {
        var line = string.Format(CultureInfo.InvariantCulture, translate(Text), Node, Group, time);
        return Gap is var (text, length) ? line + string.Format(CultureInfo.InvariantCulture, translate(text), length.TotalSeconds) : line;
    }
}

/// <summary>The sentences of the time line, which the terminal prints and the console translates.</summary>
internal static class EventTexts
{
    public const string Lost = "{0} was lost at {2}";
    public const string Down = "{0} doesn't answer";
    public const string Back = "{0} is back since {2}";
    public const string Leads = "{0} leads {1}";
    public const string LeadsSince = "{0} leads {1} since {2}";
    public const string MasterAgain = "{0} takes messages again since {2}";
    public const string MeasuredGap = "; the group had no leader for {0:0.00} s";
    public const string SeenGap = "; the group had no leader for about {0:0} s";
    public const string UnseenGap = "; the group had no leader for less than {0:0} s";
    public const string MasterGap = "; the group had no master for about {0:0} s";
}
