using RocketAspire.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Declarations;

internal enum DriftAction
{
    Create,
    Change,

    /// <summary>Needs <c>--shrink</c>.</summary>
    Shrink,

    /// <summary>The file lacks it, and <c>--prune</c> is given.</summary>
    Delete,

    /// <summary>The file lacks it, and it stays.</summary>
    Keep,
}

/// <summary>The differences between a file and a cluster, and the checked changes that remove them.</summary>
internal sealed class Drift
{
    private readonly List<Difference> _differences = [];

    public required IReadOnlyList<string> Brokers { get; init; }

    /// <summary>In the order in which they must run.</summary>
    public List<Func<Task>> Steps { get; } = [];

    /// <summary>Why <c>apply</c> can't begin. <c>diff</c> shows the differences nevertheless.</summary>
    public List<Exception> Obstacles { get; } = [];

    /// <summary>The unread messages of the deleted topics and groups. A message counts again for each deleted group.</summary>
    public Unread Loss { get; set; }

    /// <summary>The number of topics, groups and accounts that would change.</summary>
    public int Count => Names.Count();

    /// <summary>Each of them, such as <c>topic Orders</c>.</summary>
    public IEnumerable<string> Names =>
        _differences.Where(static one => one.Action != DriftAction.Keep).Select(static one => $"{one.Subject} {one.Name}").Distinct();

    /// <param name="subject">topic, group or account.</param>
    /// <param name="broker">Null: all.</param>
    public void Add(DriftAction action, string subject, string name, string? broker, string? setting = null, object? now = null,
        object? wanted = null) =>
        _differences.Add(new(action, subject, name, broker, setting, now is null ? null : CellText.Of(now), wanted is null ? null
            : CellText.Of(wanted)));

    /// <summary>The same difference on several brokers is one row. What stays comes last.</summary>
    public AnswerTable ToTable() => new AnswerTable("none", "action", "subject", "name", "setting", "cluster", "file", "brokers")
    {
        MinorRows = _differences.Where(static one => one.Action == DriftAction.Keep).DistinctBy(static one => one with { Broker = null })
            .Count(),
    }.With(
        _differences.OrderBy(static one => one.Action == DriftAction.Keep)
            .GroupBy(static one => one with { Broker = null }, static one => one.Broker),
        static same =>
        [
            same.Key.Action.ToString().ToLowerInvariant(), same.Key.Subject, same.Key.Name, same.Key.Setting, same.Key.Now, same.Key.Wanted,
            same.OfType<string>().ToList(),
        ]);

    private sealed record Difference(DriftAction Action, string Subject, string Name, string? Broker, string? Setting, string? Now,
        string? Wanted);
}
