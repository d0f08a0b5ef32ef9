using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.JSInterop;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Messages;

namespace RocketAspire.Console.Components.Parts;

public abstract class SearchPage : LivePage
{
    protected const int PageSize = 20;

    /// <summary>
    /// How long the first rendering waits for the search. After that, the page arrives without results and searches again when connected.
    /// </summary>
    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(2);

    /// <summary>How long a dead letter counts as not resent before the page asks again.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, DateTimeOffset> _checkedAt = new(StringComparer.Ordinal);
    private MessageSearch? _newest;
    private string? _question;
    private string? _address;

    [Inject] protected MessageLookup Lookup { get; set; } = null!;

    [Inject] private ResentMessages Resent { get; set; } = null!;

    [Inject] private PendingExports PendingExports { get; set; } = null!;

    [Inject] private IJSRuntime Js { get; set; } = null!;

    protected MessageSearch? Search { get; private set; }

    protected BackgroundWork? Export { get; private set; }

    private protected Limited<MessageRow> ShownPage =>
        Search?.Page(Choices.PageOf(Search.Count, PageSize), PageSize) ?? new([], reachedLimit: false);

    /// <summary>The parameters of the address that select the messages.</summary>
    protected abstract string Question { get; }

    /// <summary>The address without the number of the list's page.</summary>
    private string Address => Navigation.GetUriWithQueryParameter("page", (string?)null);

    /// <summary>Searches for a new <see cref="Question"/>, and when the user sends the same one again.</summary>
    protected abstract Task AskAsync();

    protected override void OnInitialized()
    {
        _address = Address;
        Navigation.LocationChanged += OnLocationChanged;
    }

    protected override Task OnParametersSetAsync()
    {
        if (Question == _question) return Task.CompletedTask;
        _question = Question;
        return AskAsync();
    }

    /// <summary>An export goes on without its page: the browser shows its progress, and cancels it.</summary>
    protected override void OnDisposed()
    {
        Navigation.LocationChanged -= OnLocationChanged;
        _newest?.Dispose();
    }

    /// <summary>Marks the shown dead letters that any program has resent. Each takes several requests, so it is checked seldom.</summary>
    protected override async Task RefreshAsync()
    {
        var (rows, _) = ShownPage;
        var now = DateTimeOffset.UtcNow;
        var due = rows.Where(row => row.IsDeadLetter && Resent.Find(row.ResendKey) is null)
            .Where(row => now - _checkedAt.GetValueOrDefault(row.OffsetId) > CheckInterval)
            .ToList();
        if (due.Count == 0) return;
        foreach (var row in due) _checkedAt[row.OffsetId] = now;
        try
        {
            foreach (var row in due)
                if (await Lookup.GetAsync(row.OffsetId) is { } record) await Resent.HasAsync(Gateway.Context, record);
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            // The page's own queries report the failure, and the next check adds the marks.
        }
    }

    /// <summary>Ends the running search and starts a new one. The former rows stay until it has had a moment to find its own.</summary>
    protected Task StartSearchAsync(TopicScan scan) =>
        StartSearchAsync((admin, report, _, stop) => admin.Messages.ScanAsync(scan with { NewestFirst = true, Progress = report }, stop));

    protected async Task StartSearchAsync(
        Func<RocketMQAdmin, Action<ScanProgress>, Action, CancellationToken, IAsyncEnumerable<MessageRecord>> find
    )
    {
        var search = new MessageSearch();
        _newest?.Dispose();
        _newest = search;
        var admin = Gateway.Admin.WithGaps((node, _) => search.Work.Note(DescribeSkipped([node.BrokerName])));
        var running = Task.Run(() => search.RunAsync((report, stop) => find(admin, report, search.NoteCut, stop), DescribeFault));
        // Shows the results of a quick search immediately. During a longer one, WorkBar keeps the page up to date.
        await Task.WhenAny(running, Task.Delay(FirstWait));
        if (!RendererInfo.IsInteractive) search.Work.Cancel();
        if (_newest == search) Search = search;
    }

    protected void EndSearch()
    {
        _newest?.Dispose();
        (_newest, Search) = (null, null);
    }

    /// <summary>Makes the browser download messages as a file.</summary>
    /// <param name="name">The file name without extension.</param>
    protected async Task DownloadAsync(string name, ExportFormat format, Func<BackgroundWork, IAsyncEnumerable<MessageRecord>> messages)
    {
        if (Export is { IsRunning: true }) return;
        var work = new BackgroundWork();
        Export = work;
        var safe = new string([.. name.Select(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' ? c : '_')]);
        var address = PendingExports.Add(new PendingExport($"{safe}.{(format == ExportFormat.Csv ? "csv" : "json")}", format, messages, work));
        await Js.InvokeVoidAsync("rocketaspire.download", work.Token, address);
    }

    protected string? DescribeFault(Exception e) => ClusterReader.IsClusterFault(e) || e is ArgumentException ? Describe(e) : null;

    private void OnLocationChanged(object? sender, LocationChangedEventArgs e)
    {
        var isSameAgain = Address == _address;
        _address = Address;
        if (!isSameAgain) return;
        _ = InvokeAsync(async () =>
        {
            await AskAsync();
            StateHasChanged();
        });
    }
}
