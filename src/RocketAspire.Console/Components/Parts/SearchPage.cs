using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Messages;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Components.Parts;

/// <summary>A page that searches a topic, shows results while the search runs, and exports them.</summary>
public abstract class SearchPage : LivePage
{
    protected const int PageSize = 20;

    /// <summary>
    /// How long the first rendering waits for the search. After that, the page arrives without results and searches again when connected.
    /// </summary>
    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(2);

    [Inject] protected NavigationManager Navigation { get; set; } = null!;

    [Inject] protected MessageLookup Lookup { get; set; } = null!;

    [Inject] private PendingExports PendingExports { get; set; } = null!;

    [Inject] private IJSRuntime Js { get; set; } = null!;

    protected MessageSearch? Search { get; private set; }

    protected BackgroundWork? Export { get; private set; }

    private protected Limited<MessageRow> ShownPage =>
        Search?.Page(Choices.PageOf(Search.Count, PageSize), PageSize) ?? new([], reachedLimit: false);

    protected override void OnDisposed()
    {
        Search?.Dispose();
        Export?.Dispose();
    }

    /// <summary>Ends the running search and starts a new one.</summary>
    protected Task StartSearchAsync(TopicScan scan) =>
        StartSearchAsync((admin, report, _, stop) => admin.Messages.ScanAsync(scan with { NewestFirst = true, Progress = report }, stop));

    /// <inheritdoc cref="StartSearchAsync(TopicScan)"/>
    protected async Task StartSearchAsync(
        Func<RocketMQAdmin, Action<ScanProgress>, Action, CancellationToken, IAsyncEnumerable<MessageRecord>> find
    )
    {
        EndSearch();
        var search = new MessageSearch();
        Search = search;
        var admin = Gateway.Admin.WithGaps((node, _) => search.Work.Note(DescribeSkipped([node.BrokerName])));
        var running = Task.Run(() => search.RunAsync((report, stop) => find(admin, report, search.NoteCut, stop), DescribeFault));
        // Shows the results of a quick search immediately. During a longer one, WorkBar keeps the page up to date.
        await Task.WhenAny(running, Task.Delay(FirstWait));
        if (!RendererInfo.IsInteractive) search.Work.Cancel();
    }

    protected void EndSearch()
    {
        Search?.Dispose();
        Search = null;
    }

    /// <summary>Makes the browser download messages as a file.</summary>
    /// <param name="name">The file name without extension.</param>
    /// <param name="format">The format of the file.</param>
    /// <param name="messages">Reads the messages.</param>
    protected async Task DownloadAsync(string name, ExportFormat format, Func<BackgroundWork, IAsyncEnumerable<MessageRecord>> messages)
    {
        if (Export is { IsRunning: true }) return;
        var work = new BackgroundWork();
        Export = work;
        var safe = new string([.. name.Select(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' ? c : '_')]);
        var address = PendingExports.Add(new PendingExport($"{safe}.{(format == ExportFormat.Csv ? "csv" : "json")}", format, messages, work));
        await Js.InvokeVoidAsync("rocketaspire.download", work.Token, address);
    }

    /// <summary>Reads all messages of a scan and reports the progress to the work.</summary>
    protected IAsyncEnumerable<MessageRecord> ReadAllAsync(TopicScan scan, BackgroundWork work) =>
        Gateway.Admin.Messages.ScanAsync(scan with { Progress = progress => work.Advance(progress.Done, progress.Total) }, work.Token);

    /// <summary>Reads messages one by one and reports the progress to the work.</summary>
    protected async IAsyncEnumerable<MessageRecord> ReadSelectedAsync(
        IReadOnlyCollection<string> offsetIds,
        BackgroundWork work,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var done = 0;
        foreach (var id in offsetIds)
        {
            work.Advance(done++, offsetIds.Count);
            if (await Lookup.GetAsync(id, work.Token) is { } record) yield return record;
            else work.Note($"{id}: {L["no longer exists"]}");
        }

        work.Advance(done, offsetIds.Count);
    }

    protected string? DescribeFault(Exception e) => ClusterReader.IsClusterFault(e) || e is ArgumentException ? Describe(e) : null;
}
