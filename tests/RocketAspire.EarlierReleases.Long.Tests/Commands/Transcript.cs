namespace RocketAspire.EarlierReleases.Long.Tests.Commands;

/// <summary>Commands and what they said, as README.md describes the notation.</summary>
/// <param name="Steps">In the file's order, comments and empty lines among them.</param>
internal sealed record Transcript(IReadOnlyList<Step> Steps)
{
    /// <summary>Output, errors, the exit code, a file that was left, and a line of a file.</summary>
    private const string Continued = ">!=+|";

    public IEnumerable<Step> Inputs => Of('<');

    public IEnumerable<Step> Servers => Of('&');

    public IEnumerable<Step> Commands => Of('$');

    /// <summary>The commands between two lines <c>-</c>. A stage begins when the one before it has ended.</summary>
    public IReadOnlyList<IReadOnlyList<Step>> Stages
    {
        get
        {
            List<List<Step>> stages = [[]];
            foreach (var step in Steps)
            {
                if (step.Line == "-") stages.Add([]);
                else if (step.Line.StartsWith('$')) stages[^1].Add(step);
            }

            return stages;
        }
    }

    public static Transcript Read(string path)
    {
        var steps = new List<(string Line, List<string> More)>();
        foreach (var line in File.ReadLines(path))
        {
            if (line.Length > 0 && Continued.Contains(line[0], StringComparison.Ordinal)) steps[^1].More.Add(line);
            else steps.Add((line, []));
        }

        return new Transcript([.. steps.Select(static step => new Step(step.Line, step.More))]);
    }

    public void Write(string path) => File.WriteAllLines(path, Steps.SelectMany(static step => step.More.Prepend(step.Line)));

    private IEnumerable<Step> Of(char mark) => Steps.Where(step => step.Line.StartsWith(mark));
}

/// <summary>A line that begins something, with the lines that belong to it.</summary>
internal sealed record Step(string Line, IReadOnlyList<string> More)
{
    /// <summary>What stands between the mark and a remark.</summary>
    public string Text => Line.Split(" # ")[0][2..];

    /// <summary>How a command is run or compared; empty: to its end, and exactly.</summary>
    public string Remark => Line.Split(" # ") is [_, var remark] ? remark : "";
}
