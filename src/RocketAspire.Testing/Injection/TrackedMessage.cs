using System.Collections.Concurrent;

namespace RocketAspire.Testing.Injection;

/// <summary>Where an instance could crash while it works on a message or a call.</summary>
/// <param name="Receiver">The group that handles the message; null for a send and for a call.</param>
/// <param name="Point">Which commit or mark of the handler or the call; null for a send.</param>
internal readonly record struct CrashSpot(FaultKind Kind, string? Receiver, string? Point);

/// <summary>A message with all its copies, whatever ids they have, or a call of the test with all its attempts.</summary>
/// <param name="name">The same in each run; see <see cref="MessageCause"/>.</param>
/// <param name="topic">Empty for a call.</param>
/// <param name="type">The topic with its tag, or what the test calls.</param>
/// <param name="line">Lets a reader recognize it.</param>
internal sealed class TrackedMessage(string name, string topic, string type, string line)
{
    public string Name => name;

    public string Topic => topic;

    public string Type => type;

    /// <summary>Also has the type that a property names. The texts of Replay use <see cref="Type"/>.</summary>
    public string ReportedType
    {
        get => field ?? type;
        set;
    }

    /// <summary>Those of the first copy that a broker has seen; null before that.</summary>
    public IReadOnlyDictionary<string, string>? Properties { get; set; }

    public bool IsCall => topic.Length == 0;

    /// <summary>The service whose client sends it; null for the test and for clients of other makers.</summary>
    public string? Sender { get; set; }

    /// <summary>Whether the test server's own producer has sent it.</summary>
    public bool IsFromTest { get; set; }

    public bool IsSent { get; set; }

    public bool IsInTransaction { get; set; }

    /// <summary>Whether its sender expects no acknowledgement; see <see cref="UnacknowledgedSends.IsExpectedFor"/>.</summary>
    public bool NeedsNoAcknowledgement { get; set; }

    public ConcurrentQueue<string> History { get; } = new();

    /// <summary>The groups that got it. True: it reached a handler or a receiver in an instance of the run.</summary>
    public ConcurrentDictionary<string, bool> Receivers { get; } = new(StringComparer.Ordinal);

    /// <summary>By group, how often a broker has delivered it.</summary>
    public ConcurrentDictionary<string, int> Deliveries { get; } = new(StringComparer.Ordinal);

    /// <summary>By group, how often a handler has failed although no fault hit it.</summary>
    public ConcurrentDictionary<string, int> OwnFailures { get; } = new(StringComparer.Ordinal);

    /// <summary>The crash points that it has passed, with their services.</summary>
    public ConcurrentDictionary<CrashSpot, string> Spots { get; } = new();

    public static string TypeOf(string topic, string? tag) => tag is null ? topic : $"{topic}:{tag}";

    public static int Count(ConcurrentDictionary<string, int> counts, string key) =>
        counts.AddOrUpdate(key, 1, static (_, count) => count + 1);

    /// <param name="number">Its place among the messages of its type.</param>
    public string Describe(int number) => IsCall ? $"{type} {number} ({line})" : $"message {number} of topic {topic} ({line})";

    public override string ToString() => $"a message of topic {topic} ({line})";
}
