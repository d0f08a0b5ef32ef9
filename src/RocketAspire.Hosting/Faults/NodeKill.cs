using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Faults;

/// <summary>The part of the command <c>kill</c> that processes and containers share.</summary>
internal static class NodeKill
{
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(15);

    /// <summary>Returns when Aspire has seen the end, because the node can start again only then.</summary>
    /// <param name="kill">Throws <see cref="InvalidOperationException"/> when it has no effect.</param>
    public static async Task RunAsync(IRocketMQNode node, ExecuteCommandContext context, Func<Task> kill)
    {
        var before = node.State;
        // A probe may miss the node before the kill returns.
        node.Cluster.NodeStates.NoteKilled(node, wasKilled: true);
        try
        {
            await kill().ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            node.Cluster.NodeStates.NoteKilled(node, before.WasKilled);
            throw;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        limit.CancelAfter(EndLimit);
        var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
        await notifications.WaitForResourceAsync(node.Name, IsOver, limit.Token).ConfigureAwait(false);

        bool IsOver(ResourceEvent e)
        {
            var report = ControlPlaneFeed.Read(e.Snapshot);
            return report.Phase != NodePhase.Running || report.Run != before.Run;
        }
    }
}
