using System.Collections.Concurrent;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Components.Parts;

/// <summary>A page that renders again after each poll and ignores clicks while an action runs.</summary>
public abstract class LivePage : ComponentBase, IDisposable
{
    private bool _disposed;
    private bool _hasDialog;
    private bool _hasQueried;

    [Inject] protected Preferences L { get; set; } = null!;

    [Inject] protected ClusterPoller Poller { get; set; } = null!;

    [Inject] protected ClusterGateway Gateway { get; set; } = null!;

    [Inject] protected ClusterActions Actions { get; set; } = null!;

    [Inject] protected PageChoices Choices { get; set; } = null!;

    [Inject] protected ISnackbar Snackbar { get; set; } = null!;

    [Inject] protected IDialogService Dialogs { get; set; } = null!;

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
        _disposed = true;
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

    /// <summary>Runs an action unless another one is running, and shows its result.</summary>
    /// <param name="done">The message after success; null for none.</param>
    /// <returns>Whether the action succeeded.</returns>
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
            Snackbar.Add(Describe(e), Severity.Error, static options => options.VisibleStateDuration = 15_000);
            return false;
        }
        finally
        {
            Busy = false;
        }
    }

    /// <summary>Reads the effect of a change on each queue. After a failure, it shows the reason and returns null.</summary>
    protected async Task<IReadOnlyList<OffsetMove>?> PreviewAsync(Func<Task<IReadOnlyList<OffsetMove>>> read)
    {
        IReadOnlyList<OffsetMove>? moves = null;
        await RunAsync(async () => moves = await read());
        return moves;
    }

    /// <summary>Returns a sentence about the waiting messages that the deletion of a topic destroys; empty when there are none.</summary>
    protected async Task<string> DescribeWaitingAsync(string topic)
    {
        var waiting = await WaitingCounts.ReadAsync(Gateway.Context);
        return waiting.Of(topic) == 0 && waiting.IsComplete ? ""
            : $" {L["Delayed messages and open transactions that are lost too:"]} {Format.Count(waiting.Of(topic), !waiting.IsComplete)}";
    }

    /// <summary>Asks the user to type a name as confirmation of a change in the console's own settings.</summary>
    protected Task<bool> ConfirmAsync(string title, string name, string explanation) => ConfirmAsync(title, name, explanation, []);

    /// <summary>Asks the user to type a name as confirmation of a change in the page's cluster, which the dialog names.</summary>
    protected Task<bool> ConfirmChangeAsync(string title, string name, string explanation, RenderFragment? effect = null) =>
        ConfirmAsync(title, name, explanation, new()
        {
            [nameof(ConfirmDialog.Effect)] = effect,
            [nameof(ConfirmDialog.ChangesCluster)] = true,
        });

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

    private async Task<bool> ConfirmAsync(string title, string name, string explanation, DialogParameters parameters)
    {
        parameters[nameof(ConfirmDialog.Name)] = name;
        parameters[nameof(ConfirmDialog.Explanation)] = explanation;
        return await ShowDialogAsync<ConfirmDialog>(title, parameters) is { Canceled: false };
    }

    private void Redraw() => _ = InvokeAsync(StateHasChanged);

    private void OnPolled() => _ = InvokeAsync(async () =>
    {
        if (_disposed) return;
        if (!Busy && Now.Problem is null) await RefreshAsync();
        if (!_disposed) StateHasChanged();
    });
}
