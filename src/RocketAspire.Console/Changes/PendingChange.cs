using System.Collections.Concurrent;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Remoting;

namespace RocketAspire.Console.Changes;

/// <summary>The one way in which a page changes a cluster: preview, confirm, check that the preview still fits, apply.</summary>
/// <remarks>
/// RocketMQ has no conditional update. This console makes one change of a cluster at a time, so only another program can come between
/// the last check and the write.
/// </remarks>
public sealed class PendingChange
{
    private readonly ClusterActions _actions;
    private readonly Func<OperationContext, Task<Proposal>> _plan;
    private readonly ConcurrentQueue<string> _notes = [];

    /// <param name="plan">Reads the cluster and makes all checks. It runs for each preview and again before the write.</param>
    internal PendingChange(ClusterActions actions, Change change, Func<OperationContext, Task<Proposal>> plan) =>
        (_actions, Change, _plan) = (actions, change, plan);

    public Change Change { get; }

    /// <summary>What the user is asked to confirm; null before the first preview, and once writing has begun.</summary>
    public Proposal? Preview { get; private set; }

    /// <summary>Whether <see cref="Preview"/> has replaced one that the user had confirmed.</summary>
    public bool IsRenewed { get; private set; }

    public IReadOnlyList<string> Notes => [.. _notes];

    internal Func<string, string> Translate { get; init; } = static text => text;

    public async Task<Proposal> PreviewAsync()
    {
        _actions.DemandPermission();
        return Preview = await PlanAsync().ConfigureAwait(false);
    }

    /// <summary>Makes the change if the user has seen all that it would do now.</summary>
    /// <returns>False: nothing was changed, and <see cref="Preview"/> waits for a confirmation.</returns>
    public async Task<bool> TryApplyAsync()
    {
        _actions.DemandPermission();
        using var turn = await SemaphoreTurn.TakeAsync(_actions.Gateway.OneChange).ConfigureAwait(false);
        IsRenewed = false;
        var now = await PlanOrRecordAsync().ConfigureAwait(false);
        if (!now.IsCoveredBy(Preview))
        {
            (IsRenewed, Preview) = (Preview is not null, now);
            return false;
        }

        // After a failure, a part may be written, and the preview would be wrong.
        Preview = null;
        var change = Change with { Before = now.Before, After = now.After };
        if (now.StartsJob) await now.ApplyAsync().ConfigureAwait(false);
        else await _actions.ChangeAsync(change, now.ApplyAsync).ConfigureAwait(false);
        return true;
    }

    private async Task<Proposal> PlanOrRecordAsync()
    {
        try
        {
            return await PlanAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            _actions.Record(Change, e.Message);
            throw;
        }
    }

    private async Task<Proposal> PlanAsync()
    {
        _notes.Clear();
        var proposal = await _plan(_actions.Gateway.Context with { Note = _notes.Enqueue, Translate = Translate }).ConfigureAwait(false);
        proposal = proposal with { Warnings = [.. proposal.Warnings.Union(_notes.Order(StringComparer.Ordinal))] };
        _notes.Clear();
        return proposal;
    }
}
