using Spectre.Console;

namespace RocketAspire.Tool.Output;

/// <summary>Shows rows in a terminal. Columns that don't fit go to a further table, because torn words can't be read.</summary>
internal static class TerminalTable
{
    /// <summary>What the border takes of each row, for each column.</summary>
    private const int Gap = 3;

    /// <summary>A column that is narrower than this isn't worth wrapping a text into.</summary>
    private const int LeastText = 24;

    /// <summary>A list shows so much of each long text.</summary>
    private const int MostCharacters = 200;

    public static void Write(IAnsiConsole console, AnswerTable table)
    {
        var headings = table.Columns.Select(CellText.Heading).ToList();
        var rows = table.Rows.Select(static row =>
            row.Select(static cell => cell is LongText text ? CellText.OfBody(text, MostCharacters) : CellText.Of(cell)).ToList()).ToList();
        var widths = headings.Select((heading, i) => rows.Max(row => Math.Max(heading.Length, row[i].Length))).ToList();
        // One column may wrap, usually a message's body.
        var (widest, room) = (widths.IndexOf(widths.Max()), console.Profile.Width);
        var mayWrap = rows.Exists(row => row[widest].Contains(' '));
        var least = widths.Sum() + (Gap * widths.Count) + 1 - (mayWrap ? Math.Max(0, widths[widest] - LeastText) : 0);
        if (least <= room)
        {
            WriteBeside(console, headings, rows, widest);
        }
        else if (rows.Count == 1 || table.Rows[0].Any(static cell => cell is LongText) || widths[0] + widths[widest] + (Gap * 2) + 1 > room)
        {
            WriteBelow(console, headings, rows);
        }
        else
        {
            foreach (var part in Split(widths, room))
                WriteBeside(console, [.. part.Select(i => headings[i])], [.. rows.Select(row => part.Select(i => row[i]).ToList())], -1);
        }
    }

    /// <summary>Divides the columns among several tables that fit. Each begins with the first column, which names the row.</summary>
    private static List<List<int>> Split(List<int> widths, int room)
    {
        List<List<int>> parts = [[0]];
        for (var i = 1; i < widths.Count; i++)
        {
            if (parts[^1].Append(i).Sum(column => widths[column] + Gap) + 1 > room) parts.Add([0]);
            parts[^1].Add(i);
        }

        return parts;
    }

    private static void WriteBeside(IAnsiConsole console, List<string> headings, List<List<string>> rows, int widest)
    {
        var shown = new Table { Border = TableBorder.Simple };
        for (var i = 0; i < headings.Count; i++) shown.AddColumn(new TableColumn(Heading(headings[i])) { NoWrap = i != widest });
        foreach (var row in rows) shown.AddRow(row.Select(static cell => new Text(cell)));
        console.Write(shown);
    }

    private static void WriteBelow(IAnsiConsole console, List<string> headings, List<List<string>> rows)
    {
        foreach (var row in rows)
        {
            var shown = new Grid().AddColumn(new GridColumn { NoWrap = true }).AddColumn();
            for (var i = 0; i < headings.Count; i++) shown.AddRow(Heading(headings[i]), new Text(row[i]));
            console.Write(shown);
            console.WriteLine();
        }
    }

    private static Text Heading(string text) => new(text, new Style(Color.Teal));
}
