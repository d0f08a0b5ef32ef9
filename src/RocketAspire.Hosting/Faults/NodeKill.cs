using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Faults;

/// <summary>The part of the command <c>kill</c> that processes and containers share.</summary>
internal static class NodeKill
{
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

        var feed = ClusterParts.Of(context.Services, node.Cluster).Feed;
        await feed.WaitAsync(node, IsOver, context.CancellationToken).ConfigureAwait(false);

        bool IsOver(NodeReport report) => report.Phase != NodePhase.Running || report.Run != before.Run;
    }
}
