namespace RocketAspire.Tool.Output;

/// <summary>Rows with the same columns. In JSON each row is an object.</summary>
/// <param name="whenEmpty">The sentence for people when there is no row.</param>
/// <param name="columns">Names as JSON has them, such as <c>lastUpdate</c>; people read "last update".</param>
internal sealed class AnswerTable(string whenEmpty, params string[] columns) : IAnswer
{
    private readonly List<IReadOnlyList<object?>> _rows = [];

    public string WhenEmpty { get; } = whenEmpty;

    public IReadOnlyList<string> Columns { get; } = columns;

    /// <summary>So many rows at the end matter less. People see only a few of them, and JSON has all.</summary>
    public int MinorRows { get; init; }

    public IReadOnlyList<IReadOnlyList<object?>> Rows => _rows;

    /// <param name="cells">One for each column: a text, number, truth value, time, list of texts, or null.</param>
    public void Add(params object?[] cells)
    {
        if (cells.Length != Columns.Count) throw new ArgumentException($"{cells.Length} cells for {Columns.Count} columns");
        _rows.Add(cells);
    }

    public AnswerTable With<T>(IEnumerable<T> items, Func<T, object?[]> row)
    {
        foreach (var item in items) Add(row(item));
        return this;
    }
}
