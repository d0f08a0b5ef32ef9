using System.Runtime.CompilerServices;
using System.Text;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>What each release of Apache RocketMQ did: a Markdown file with a row for each scenario and a column for each release.</summary>
internal sealed class ResultTable
{
    private const string FirstColumn = "scenario";
    private const string Head = """
        # What Apache RocketMQ does

        Each cell is what a scenario observed with our client on that release. [One command](../README.md#record-a-release) writes this file, and the medium tests compare the embedded engine with it. `refused: N` is a response code, `yes` means that the scenario's assertions hold, and `-` that it needs a direct connection.

        """;

    private readonly SortedSet<string> _columns = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Row, string Column), string> _cells = [];

    public ResultTable(IEnumerable<string> lines)
    {
        string[] columns = [];
        foreach (var line in lines.Where(static line => line.StartsWith("| ", StringComparison.Ordinal)))
        {
            var cells = line.Split('|', StringSplitOptions.TrimEntries)[1..^1];
            if (cells[0] == FirstColumn)
            {
                _columns.UnionWith(columns = cells[1..]);
                continue;
            }

            foreach (var (column, cell) in columns.Zip(cells[1..]).Where(static pair => pair.Second.Length > 0))
                _cells[(cells[0], column)] = cell;
        }
    }

    public static string FilePath { get; } = Path.Combine(Path.GetDirectoryName(Path.GetDirectoryName(Here()))!, "results.md");

    public static ResultTable Read() => new(File.ReadLines(FilePath));

    public static string ColumnOf(Version release, bool throughProxy) => throughProxy ? $"{release} through its proxy" : $"{release}";

    /// <summary>The failures, and the observations that differ from the column.</summary>
    /// <param name="column">The release that the cluster behaves like.</param>
    /// <param name="isEngineDefault">The cluster is the engine without <c>behaveLike</c>.</param>
    public IEnumerable<string> Differences(string column, IReadOnlyCollection<Outcome> outcomes, bool isEngineDefault = false) =>
    [
        .. Runner.Failures(outcomes),
        .. from outcome in outcomes
           let own = isEngineDefault ? outcome.Method.Needs.EngineDefault : null
           let expected = own
               ?? UnrecordedRelease.Difference(outcome.Method.Name, column)
               ?? _cells.GetValueOrDefault((outcome.Method.Name, UnrecordedRelease.RecordedColumn(column)))
           where outcome.Observation is not null && outcome.Observation != expected
           select $"{outcome.Method.Name}: observed '{outcome.Observation}', but {(own is null ? column : "EngineDefault")} has '{expected}'",
    ];

    /// <summary>The cells that are missing, and the rows without a scenario.</summary>
    public IEnumerable<string> Gaps(IReadOnlyCollection<string> rows) =>
    [
        .. from row in rows
           from column in _columns
           where !_cells.ContainsKey((row, column))
           select $"{row}: no result of {column} is recorded",
        .. _cells.Keys.Select(static key => key.Row).Except(rows).Select(static row => $"{row}: no scenario has this name"),
    ];

    public void Record(string column, IEnumerable<Outcome> outcomes)
    {
        _columns.Add(column);
        foreach (var outcome in outcomes)
        {
            if (outcome.Observation is null) _cells.Remove((outcome.Method.Name, column));
            else _cells[(outcome.Method.Name, column)] = outcome.Observation;
        }
    }

    public override string ToString()
    {
        var text = new StringBuilder(Head.ReplaceLineEndings("\n"));
        foreach (var area in ScenarioMethod.All.GroupBy(static scenario => scenario.Area))
        {
            text.Append("\n## ").Append(area.Key).Append("\n\n").Append(Row(FirstColumn, _columns));
            text.Append('|').AppendJoin("", Enumerable.Repeat("---|", _columns.Count + 1)).Append('\n');
            foreach (var scenario in area)
                text.Append(Row(scenario.Name, _columns.Select(column => _cells.GetValueOrDefault((scenario.Name, column), ""))));
        }

        return text.ToString();

        static string Row(string first, IEnumerable<string> cells) => $"| {first} | {string.Join(" | ", cells)} |\n";
    }

    private static string Here([CallerFilePath] string path = "") => path;
}
