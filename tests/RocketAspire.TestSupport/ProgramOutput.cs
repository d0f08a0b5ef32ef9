using System.Text;

namespace RocketAspire.TestSupport;

/// <summary>Reads one pipe of a program all the time, because a full pipe would block the program.</summary>
internal sealed class ProgramOutput
{
    private readonly Lock _gate = new();
    private readonly StringBuilder _text = new();
    private readonly List<string> _lines = [];
    private readonly Action<string>? _watch;

    public ProgramOutput(StreamReader pipe, Action<string>? watch)
    {
        _watch = watch;
        Closed = Task.Run(() => ReadAsync(pipe));
    }

    public Task Closed { get; }

    public string Text
    {
        get
        {
            lock (_gate) return _text.ToString();
        }
    }

    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_gate) return [.. _lines];
        }
    }

    private async Task ReadAsync(StreamReader pipe)
    {
        using var reader = pipe;
        // With more room than it has text, the reader may wait for the pipe again and hold that text back.
        var next = new char[1];
        var line = new StringBuilder();
        while (await reader.ReadAsync(next.AsMemory()) > 0)
        {
            lock (_gate) _text.Append(next[0]);
            if (next[0] == '\n') Complete(line);
            else line.Append(next[0]);
        }

        if (line.Length > 0) Complete(line);
    }

    private void Complete(StringBuilder line)
    {
        var text = line.ToString().TrimEnd('\r');
        line.Clear();
        lock (_gate) _lines.Add(text);
        _watch?.Invoke(text);
    }
}
