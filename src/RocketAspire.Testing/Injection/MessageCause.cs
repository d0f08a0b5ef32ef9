using System.Collections.Concurrent;
using System.Globalization;

namespace RocketAspire.Testing.Injection;

/// <summary>
/// One call of a handler, or one attempt of a call of the test. It names the messages and the crash points that it leads to.
/// </summary>
/// <remarks>
/// A name is a path, such as: the third order of the test, handled by this group, first message of that type. Unlike the order of arrival
/// and the content, which has generated ids and times, this path is the same in each run and in each attempt.
/// </remarks>
/// <param name="subject">Null for the test itself, and for senders that the run can't follow.</param>
/// <param name="receiver">The group of the handler.</param>
internal sealed class MessageCause(string path, TrackedMessage? subject = null, string? receiver = null)
{
    private static readonly AsyncLocal<MessageCause?> Ambient = new();

    private readonly ConcurrentDictionary<string, int> _counts = new(StringComparer.Ordinal);

    /// <summary>Stands for work that names nothing and has no crash points.</summary>
    public static MessageCause None { get; } = new("");

    /// <summary>Null in background work.</summary>
    public static MessageCause? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    public TrackedMessage? Subject => subject;

    public string? Receiver => receiver;

    /// <summary>Whether a send or a commit of this call has failed, so that its own failure may be no bug.</summary>
    public bool HasMetFault { get; set; }

    public static MessageCause Of(TrackedMessage subject, string? receiver = null) => new($"{subject.Name}>{receiver}>", subject, receiver);

    /// <summary>Counts from 1.</summary>
    public int Next(string what) => TrackedMessage.Count(_counts, what);

    /// <summary>Names sort in the order of their numbers.</summary>
    public string NextName(string type) => string.Create(CultureInfo.InvariantCulture, $"{path}{type} {Next(type):000000}");
}
