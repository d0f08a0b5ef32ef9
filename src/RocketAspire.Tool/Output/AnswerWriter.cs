using Spectre.Console;

namespace RocketAspire.Tool.Output;

/// <summary>Writes answers: tables as wide as the terminal, plain rows into pipes and files, or JSON.</summary>
/// <remarks>
/// Redirected output is UTF-8. A table shows a missing value as a dash, a figure without an answer as unknown, and a password as ******.
/// </remarks>
internal sealed class AnswerWriter(ToolHost host, bool asJson)
{
    public async Task WriteAsync(IAnswer answer, CancellationToken cancellationToken)
    {
        if (answer is WrittenAnswer) return;
        if (answer is AnswerStream stream) await WriteAsync(stream, cancellationToken);
        else if (asJson) host.Output.WriteLine(JsonText.Of(answer));
        else if (answer is AnswerTable table) Write(table);
        else Write((AnswerFacts)answer);
    }

    private async Task WriteAsync(AnswerStream stream, CancellationToken cancellationToken)
    {
        await foreach (var row in stream.Rows.WithCancellation(cancellationToken))
        {
            host.Output.WriteLine(asJson ? JsonText.Of(stream.Columns, row) : PlainText.Line(row));
            // A reader at the other end of a pipe waits for each row.
            await host.Output.FlushAsync(cancellationToken);
        }
    }

    private void Write(AnswerFacts facts)
    {
        if (facts.Headline is { } headline) host.Output.WriteLine(CellText.OneLine(headline));
        var values = facts.Values.Where(static pair => pair.Value is not AnswerTable and not IReadOnlyDictionary<string, string>).ToList();
        var width = values.Count == 0 ? 0 : values.Max(static pair => CellText.Heading(pair.Key).Length);
        foreach (var (name, value) in values) host.Output.WriteLine($"{CellText.Heading(name).PadRight(width)}  {CellText.Of(value)}");
        foreach (var (name, value) in facts.Values.Except(values))
        {
            host.Output.WriteLine();
            host.Output.WriteLine(CellText.Heading(name) + ":");
            Write(value as AnswerTable ?? Pairs((IReadOnlyDictionary<string, string>)value!), isPart: true);
        }

        if (facts.Next is { } next) host.Output.WriteLine(Environment.NewLine + CellText.OneLine(next));
    }

    private static AnswerTable Pairs(IReadOnlyDictionary<string, string> pairs)
    {
        var table = new AnswerTable("none", "name", "value");
        foreach (var (name, value) in pairs) table.Add(name, value);
        return table;
    }

    private void Write(AnswerTable table, bool isPart = false)
    {
        const int MostMinorRows = 10;
        if (table.MinorRows - MostMinorRows is > 0 and var hidden)
        {
            Write(new AnswerTable(table.WhenEmpty, [.. table.Columns]).With(table.Rows.SkipLast(hidden), static row => [.. row]), isPart);
            host.Output.WriteLine($"and {hidden} more like the last row; --output json lists all");
            return;
        }

        if (table.Rows.Count == 0)
        {
            // Scripts that count the lines of a list find none for an empty one.
            if (host.IsTerminal || isPart) host.Output.WriteLine(CellText.OneLine(table.WhenEmpty));
            return;
        }

        if (!host.IsTerminal)
        {
            foreach (var line in PlainText.Lines(table)) host.Output.WriteLine(line);
            return;
        }

        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(host.Output) });
        if (host.Width is { } width) console.Profile.Width = width;
        TerminalTable.Write(console, table);
    }
}
