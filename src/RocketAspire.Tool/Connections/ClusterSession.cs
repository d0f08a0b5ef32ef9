using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;

namespace RocketAspire.Tool.Connections;

/// <summary>Which brokers a command's reads need for a complete answer.</summary>
internal enum AnswerNeeds
{
    EachMaster,

    /// <summary>A slave can stand in for its master.</summary>
    EachGroup,

    /// <summary>A change fails by itself when it needs what is missing. One that doesn't, such as a repair, succeeds.</summary>
    Nothing,
}

/// <summary>A node or broker group whose part is missing in an answer.</summary>
/// <param name="Subject">How the answer names it, for people only.</param>
/// <param name="Group">The broker group; null for a name server or a controller.</param>
internal sealed record AnswerGap(string Subject, Exception Reason, string? Group = null, bool IsWholeGroup = false)
{
    public string Text => $"{Subject}: {ClusterSession.TextOf(Reason)}";

    public static AnswerGap Of(ClusterGap gap) => new(gap.Subject, gap.Reason, gap.Group, gap.IsWholeGroup);
}

internal sealed class ClusterSession : IAsyncDisposable
{
    private readonly SortedDictionary<string, AnswerGap> _gaps = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _notes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ClusterGap> _missing = new(StringComparer.Ordinal);

    /// <param name="cluster">The only cluster that the command sees; null: all that the name servers know.</param>
    public ClusterSession(RocketMQClientOptions options, string? cluster = null)
    {
        Connection = new RocketMQConnection(options);
        Admin = new RocketMQAdmin(Connection, new()
        {
            Cluster = cluster,
            Expected = () => Expected,
            OnView = view => LastView = view,
            OnGap = Report,
            OnSilentNameServer = address => AddNote(ViewReader.NoteOn(address)),
        });
        Reader = Admin.WithAllGaps((broker, reason) =>
        {
            if (reason is RocketMQBrokerNotFoundException) Report(new(broker.BrokerName, reason));
            else AddGap(broker.BrokerName, reason);
        });
    }

    /// <summary>Raised on any thread when a node first fails a query, with its name and the reason.</summary>
    public event Action<string, Exception>? GapFound;

    /// <summary>Raised on any thread, once for each text.</summary>
    public event Action<string>? NoteFound;

    public required string Name { get; init; }

    /// <summary>The broker groups of <c>--expect</c>.</summary>
    public IReadOnlyList<string> Named { get; init; } = [];

    /// <summary>The groups of <see cref="Named"/>, of the saved context and of a published folder.</summary>
    public IReadOnlyList<ExpectedGroup> Expected { get; set; } = [];

    /// <summary>The memory of the saved context, which gets the groups of this session at its end.</summary>
    public SeenGroups? Seen { get; init; }

    public AnswerNeeds Needs { get; set; }

    /// <summary>The missing groups and masters that reads have met, also those that the answer doesn't need.</summary>
    public IEnumerable<ClusterGap> Missing => _missing.Values
        .OrderBy(static gap => gap.Group, StringComparer.Ordinal).ThenBy(static gap => gap.Subject, StringComparer.Ordinal);

    public BrokerView? LastView { get; private set; }

    /// <summary>The exit code of a command that ends with an answer; a gap has its own.</summary>
    public int ExitCode { get; set; }

    public IReadOnlyList<string> Notes => [.. _notes.Keys.Order(StringComparer.Ordinal)];

    public RocketMQConnection Connection { get; }

    /// <summary>For changes: each broker has to answer.</summary>
    public RocketMQAdmin Admin { get; }

    /// <summary>For queries: what the other brokers know is worth telling while one is away. See <see cref="Gaps"/>.</summary>
    public RocketMQAdmin Reader { get; }

    /// <summary>The nodes whose part is missing in what <see cref="Reader"/> returned, with the reason.</summary>
    public IReadOnlyList<AnswerGap> Gaps
    {
        get
        {
            lock (_gaps) return [.. _gaps.Values];
        }
    }

    /// <summary>The advice about a missing group has the command that forgets it.</summary>
    public static string TextOf(Exception reason) =>
        (reason as RocketMQBrokerNotFoundException)?.Explanation ?? TlsTrust.Explain(reason.Message);

    /// <summary>Notes a broker group that a query asked by itself.</summary>
    public void AddGap(string group, Exception reason) => AddGap(new(group, reason, group, IsWholeGroup: true));

    public void AddGap(AnswerGap gap)
    {
        bool isNew;
        lock (_gaps) isNew = _gaps.TryAdd(gap.Subject, gap);
        if (isNew) GapFound?.Invoke(gap.Subject, gap.Reason);
    }

    public void AddNote(string text)
    {
        if (_notes.TryAdd(text, true)) NoteFound?.Invoke(text);
    }

    public async ValueTask DisposeAsync()
    {
        if (Seen is not null && LastView is { } view)
            await Seen.UpdateAsync(Admin, view.Nodes, AddNote, CancellationToken.None);
        await Connection.DisposeAsync();
    }

    private void Report(ClusterGap gap)
    {
        _missing.TryAdd(gap.Subject, gap);
        if (Needs == AnswerNeeds.Nothing) return;
        var standInIsEnough = gap.HasStandIn && Needs == AnswerNeeds.EachGroup;
        if (!standInIsEnough) AddGap(AnswerGap.Of(gap));
    }
}
