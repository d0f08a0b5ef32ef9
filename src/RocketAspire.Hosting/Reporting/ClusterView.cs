using System.Threading.Channels;
using RocketAspire.Hosting.Workarounds;
using Spectre.Console;

namespace RocketAspire.Hosting.Reporting;

/// <param name="State">The text for <paramref name="Condition"/>, which may add an exit code.</param>
internal sealed record NodeRow(string Node, string Role, string Address, string State, NodeCondition Condition)
{
    public bool IsBad => Condition is NodeCondition.Ended or NodeCondition.Unhealthy or NodeCondition.Paused or NodeCondition.Isolated;

    /// <summary>Whether the node has finished its start, and still runs.</summary>
    public bool WasUp => Condition is not (NodeCondition.Pending or NodeCondition.Stopping or NodeCondition.Ended);
}

/// <summary>What the last column of the table says about a node.</summary>
internal enum NodeCondition
{
    /// <summary>The node hasn't been healthy since its start.</summary>
    Pending,
    Ready,
    Degraded,
    Unhealthy,
    Paused,
    Isolated,
    Stopping,
    Ended,
}

internal abstract class ClusterView
{
    /// <summary>The rows known so far, in the nodes' order; <paramref name="changed"/> is the one that is new.</summary>
    public abstract void Show(IReadOnlyList<NodeRow> rows, NodeRow changed);

    /// <summary>Ends the live table, so that the next output appears below it.</summary>
    public abstract Task CloseAsync();

    public virtual void Line(string text) => Terminal.Out.WriteLine(text);

    /// <param name="ownsTerminal">Whether only clusters write to the terminal. A table that is redrawn would overwrite an
    /// application's own lines.</param>
    public static ClusterView Create(bool ownsTerminal) => ownsTerminal && !Console.IsOutputRedirected ? new LiveView() : new PlainView();

    protected static string Text(NodeRow row) => $"{row.Node,-14} {row.Role,-12} {row.Address,-21} {row.State}";
}

/// <summary>Prints the table once, when the start has ended or takes long, and then one line for each change.</summary>
internal sealed class PlainView : ClusterView
{
    private static readonly NodeRow Header = new("node", "role", "address", "state", NodeCondition.Pending);

    private IReadOnlyList<NodeRow>? _starting = [];

    public override void Show(IReadOnlyList<NodeRow> rows, NodeRow changed)
    {
        if (_starting is null) Line(Text(changed));
        else _starting = rows;
    }

    public override Task CloseAsync()
    {
        // One write keeps the table together while Aspire logs.
        if (_starting is { Count: > 0 } rows)
            Line(string.Join(Environment.NewLine, rows.Prepend(Header).Select(Text)));
        _starting = null;
        return Task.CompletedTask;
    }
}

/// <summary>Draws a live table in a terminal. After the table is closed, it prints one line for each change.</summary>
internal sealed class LiveView : ClusterView
{
    // Each redraw takes processor time from the starting nodes.
    private static readonly TimeSpan BetweenDrawings = TimeSpan.FromMilliseconds(100);

    private readonly Channel<IReadOnlyList<NodeRow>> _updates = Channel.CreateBounded<IReadOnlyList<NodeRow>>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest }
    );
    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _drawing;
    private volatile bool _isClosed;

    public LiveView() => _drawing = Task.Run(DrawAsync);

    public override void Show(IReadOnlyList<NodeRow> rows, NodeRow changed)
    {
        if (_isClosed) Line(Text(changed));
        else _updates.Writer.TryWrite(rows);
    }

    public override Task CloseAsync()
    {
        _isClosed = true;
        _updates.Writer.TryComplete();
        _closing.TrySetResult();
        return _drawing;
    }

    private async Task DrawAsync()
    {
        await AnsiConsole.Live(new Table()).StartAsync(async context =>
        {
            await foreach (var rows in _updates.Reader.ReadAllAsync().ConfigureAwait(false))
            {
                context.UpdateTarget(Draw(rows));
                context.Refresh();
                await Task.WhenAny(_closing.Task, Task.Delay(BetweenDrawings)).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
    }

    private static Table Draw(IReadOnlyList<NodeRow> rows)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("node", "role", "address", "state");
        foreach (var row in rows)
            table.AddRow(new Text(row.Node), new Text(row.Role), new Text(row.Address), new Text(row.State, new Style(ColorOf(row))));
        return table;
    }

    private static Color ColorOf(NodeRow row)
    {
        if (row.IsBad) return Color.Red;
        return row.Condition == NodeCondition.Ready ? Color.Green : Color.Yellow;
    }
}
