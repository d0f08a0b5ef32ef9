using System.Collections.Concurrent;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using RocketAspire.Client;
using RocketAspire.Console.Changes;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Components.Parts;

/// <summary>A page that renders again after each poll and ignores clicks while an action runs.</summary>
public abstract class LivePage : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _closed = new();
    private bool _hasDialog;
    private bool _hasQueried;
    private bool _isRefreshing;

    [Inject] protected Preferences L { get; set; } = null!;

    [Inject] protected ClusterPoller Poller { get; set; } = null!;

    [Inject] protected ClusterGateway Gateway { get; set; } = null!;

    [Inject] protected ClusterActions Actions { get; set; } = null!;

    [Inject] protected PageChoices Choices { get; set; } = null!;

    [Inject] protected NavigationManager Navigation { get; set; } = null!;

    [Inject] protected ISnackbar Snackbar { get; set; } = null!;

    [Inject] protected IDialogService Dialogs { get; set; } = null!;

    /// <summary>Cancelled when the user has left the page.</summary>
    protected CancellationToken Closed => _closed.Token;

    protected ClusterSnapshot Now => Poller.Current;

    /// <summary>Whether an action is running. Buttons are disabled until it ends.</summary>
    protected bool Busy { get; private set; }

    /// <summary>Why the page's last query failed; else null.</summary>
    protected string? Problem { get; set; }

    /// <summary>The text in place of missing data, while the page's first query runs and after a failed one.</summary>
    protected string NoDataText => _hasQueried ? L["Currently not known"] : L["Asking the cluster…"];

    protected override async Task OnInitializedAsync()
    {
        Poller.Changed += OnPolled;
        L.Changed += Redraw;
        Choices.Changed += Redraw;
        if (Now.At == default) await Poller.WaitForFirstPollAsync();
    }

    protected override Task OnParametersSetAsync() => RefreshAsync();

    public void Dispose()
    {
        _closed.Cancel();
        Poller.Changed -= OnPolled;
        L.Changed -= Redraw;
        Choices.Changed -= Redraw;
        OnDisposed();
        GC.SuppressFinalize(this);
    }

    /// <summary>Ends the page's work after the user has left the page or the connection is finally lost.</summary>
    protected virtual void OnDisposed()
    {
    }

    /// <summary>Reads the data that only this page shows, at the beginning and after each poll.</summary>
    protected virtual Task RefreshAsync() => Task.CompletedTask;

    /// <param name="done">The message after success; null for none.</param>
    protected async Task<bool> RunAsync(Func<Task> work, string? done = null)
    {
        if (Busy) return false;
        Busy = true;
        try
        {
            await work();
            if (done is not null) Snackbar.Add(done, Severity.Success);
            return true;
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e) || e is ArgumentException)
        {
            ShowFailure(Describe(e));
            return false;
        }
        finally
        {
            Busy = false;
        }
    }

    protected async Task<bool> ConfirmAsync(string title, PendingChange change, string done) =>
        await RunAsync(change.PreviewAsync) && await ShowPreviewAsync(title, change, done);

    /// <summary>Makes a change that the user has entered on the page. It shows a preview only when there is something to warn of.</summary>
    protected async Task<bool> ApplyAsync(string title, PendingChange change, string done)
    {
        var isApplied = false;
        if (!await RunAsync(async () => isApplied = await change.TryApplyAsync())) return false;
        if (!isApplied) return await ShowPreviewAsync(title, change, done);
        ShowResult(change, done);
        return true;
    }

    /// <summary>Opens a dialog that is built on <see cref="ChangeDialog"/>. Returns the change that it has made; else null.</summary>
    protected async Task<PendingChange?> ShowFormAsync<TDialog>(string title, DialogParameters? parameters = null)
        where TDialog : IComponent => (await ShowDialogAsync<TDialog>(title, parameters))?.Data as PendingChange;

    protected void ShowResult(PendingChange change, string done)
    {
        Snackbar.Add(done, Severity.Success);
        foreach (var note in change.Notes) Snackbar.Add(note, Severity.Warning, ShowLong);
    }

    protected void ShowFailure(string text) => Snackbar.Add(text, Severity.Error, ShowLong);

    /// <summary>Asks the user to type a name as confirmation of a change, usually in the console's own settings.</summary>
    /// <param name="changesCluster">The change concerns the page's cluster, which the dialog then names.</param>
    protected async Task<bool> ConfirmAsync(string title, string name, string explanation, bool changesCluster = false)
    {
        var parameters = new DialogParameters
        {
            [nameof(ConfirmDialog.Name)] = name,
            [nameof(ConfirmDialog.Explanation)] = explanation,
            [nameof(ConfirmDialog.ChangesCluster)] = changesCluster,
        };
        return await ShowDialogAsync<ConfirmDialog>(title, parameters) is { Canceled: false };
    }

    /// <summary>Opens a dialog and waits for its result. Returns null when one is open already, as after a double click.</summary>
    protected async Task<DialogResult?> ShowDialogAsync<TDialog>(string title, DialogParameters? parameters = null)
        where TDialog : IComponent
    {
        if (_hasDialog) return null;
        _hasDialog = true;
        try
        {
            var dialog = await Dialogs.ShowAsync<TDialog>(title, parameters ?? []);
            return await dialog.Result;
        }
        finally
        {
            _hasDialog = false;
        }
    }

    /// <summary>Runs a query for this page. The page shows a failure until the next successful query.</summary>
    protected async Task QueryAsync(Func<Task> query)
    {
        try
        {
            await query();
            Problem = null;
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e) || e is ArgumentException)
        {
            Problem = Describe(e);
        }

        _hasQueried = true;
    }

    /// <summary>Runs a query that skips silent brokers, and shows which ones are missing from the result.</summary>
    protected async Task QueryAsync(Func<RocketMQAdmin, Task> query)
    {
        var silent = new ConcurrentBag<string>();
        await QueryAsync(() => query(Gateway.Admin.WithGaps((node, _) => silent.Add(node.BrokerName))));
        if (Problem is null && !silent.IsEmpty) Problem = DescribeSkipped(silent.Distinct());
    }

    /// <summary>The text for an empty result, with the brokers that it doesn't cover.</summary>
    protected string NothingFound(string text) =>
        !Now.IsCurrent ? L["Currently not known"] : Now.Unread.Count > 0 ? $"{text} {DescribeSkipped(Now.Unread)}" : text;

    protected string DescribeSkipped(IEnumerable<string> brokers) =>
        $"{L["Not included, because they don't answer:"]} {string.Join(", ", brokers.Order(StringComparer.Ordinal))}";

    protected string Describe(Exception e) =>
        AclRefusal.Of(e) is { } refusal
            ? $"{(e is TargetTestException ? $"{L["nothing was changed, because"]} " : "")}{L[refusal.Reason]} {refusal.Subject} → {L[refusal.Advice]}"
        : TlsTrust.IsRefusal(e.Message) ? TlsTrust.Explain(e.Message)
        : e is RocketMQException { Advice: { } advice } ? $"{e.Message}. → {advice}"
        : L.Message(e);

    /// <summary>A silent cluster answers more slowly than the polls come.</summary>
    private async Task RefreshOnceAsync()
    {
        _isRefreshing = true;
        try
        {
            // Shows the poll at once, however long the page's own queries take.
            var refresh = RefreshAsync();
            if (!refresh.IsCompleted && !Now.IsCurrent) StateHasChanged();
            await refresh;
        }
        finally
        {
            _isRefreshing = false;
        }
    }

    private static void ShowLong(SnackbarOptions options) => options.VisibleStateDuration = 15_000;

    private async Task<bool> ShowPreviewAsync(string title, PendingChange change, string done)
    {
        var parameters = new DialogParameters { [nameof(ChangeDialog.Change)] = change, [nameof(ChangeDialog.Done)] = done };
        return await ShowFormAsync<ChangeDialog>(title, parameters) is not null;
    }

    private void Redraw() => _ = InvokeAsync(StateHasChanged);

    private void OnPolled() => _ = InvokeAsync(async () =>
    {
        if (Closed.IsCancellationRequested) return;
        if (!Busy && !_isRefreshing) await RefreshOnceAsync();
        if (!Closed.IsCancellationRequested) StateHasChanged();
    });
}
