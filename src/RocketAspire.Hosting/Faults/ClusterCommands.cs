using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Faults;

internal static class ClusterCommands
{
    /// <summary>Call it at the start, when the broker groups are known.</summary>
    public static void AddTo(IResourceBuilder<RocketMQClusterResource> cluster, IServiceProvider services)
    {
        if (cluster.Resource.Nodes.Count == 0) return;
        foreach (var command in All(new(services, cluster.Resource))) command.Add(cluster);
    }

    private static IEnumerable<NodeCommand> All(RocketMQClusterHandle cluster)
    {
        var name = cluster.Resource.Name;
        yield return Command("Start", "Play", "Starts each node that doesn't run.", cluster.StartAsync, $"{name} is ready.",
            static s => s.State?.Text != KnownResourceStates.Starting && s.State?.Text != KnownResourceStates.Stopping);
        yield return Command("Stop", "Stop", "Stops all nodes gracefully.", cluster.StopAsync,
            $"{name} is stopped. Its data stays; 'start' starts it again.", IsRunning);
        yield return Command("Restart", "ArrowCounterclockwise", "Stops all nodes and starts them with their data.", cluster.RestartAsync,
            $"{name} is ready again.", IsRunning);

        foreach (var command in OfGroups(cluster))
        {
            if (cluster.Groups is not [var only])
            {
                yield return command;
                continue;
            }

            // The dashboard opens a dialog for any argument, and Aspire refuses a program's argument that the command lacks.
            yield return command with { Visibility = ResourceCommandVisibility.Api };
            yield return command with { Name = $"{command.Name}-{only}", Arguments = [], Visibility = ResourceCommandVisibility.UI };
        }
    }

    private static IEnumerable<NodeCommand> OfGroups(RocketMQClusterHandle cluster)
    {
        var groups = cluster.Groups;
        var group = CommandArguments.Choice("group", "Group", "The broker group.", [.. groups.Select(static (one, i) => (one, one, i))]);
        yield return new("kill-leader", "Kill leader", "Kills the leader or the master of a broker group.", async context =>
        {
            var chosen = groups[group.Of(context.Arguments)];
            ThrowIfNoneCanLead(cluster, chosen);
            var leader = await cluster.GetLeaderAsync(chosen, context.CancellationToken).ConfigureAwait(false);
            await leader.KillAsync(context.CancellationToken).ConfigureAwait(false);
            return new($"{leader} is killed. 'start' starts it with its data.", KeyValuePair.Create("node", (JsonNode?)leader.Name));
        }, IsRunning)
        {
            Arguments = [group],
        };

        var drill = new ClusterDrill(cluster);
        const string Drill =
            "Kills the leader or the master of a broker group while messages flow, starts it again, and counts the losses.";
        yield return new("drill", "Failover drill", Drill,
            context => drill.RunAsync(groups[group.Of(context.Arguments)], context.CancellationToken), IsRunning)
        {
            Arguments = [group],
        };
    }

    /// <summary>The wait for a leader would last until its limit.</summary>
    private static void ThrowIfNoneCanLead(RocketMQClusterHandle cluster, string group)
    {
        var nodes = new GroupNodes(cluster.Resource, group);
        var ended = nodes.Candidates.FindAll(node => cluster.StateOf(node).HasEnded);
        var remaining = nodes.Candidates.Count - ended.Count;
        if (ended.Count == 0 || remaining >= nodes.NeededToLead) return;
        throw new InvalidOperationException(
            $"{group} has no leader without {string.Join(" or ", ended.Select(static node => node.Name))}; 'start' starts a node");
    }

    private static bool IsRunning(CustomResourceSnapshot shown) => shown.IsRunning;

    private static NodeCommand Command(
        string display, string icon, string description, Func<CancellationToken, Task> run, string done,
        Func<CustomResourceSnapshot, bool> isEnabled) =>
        new(display.ToLowerInvariant(), display, description, async context =>
        {
            await run(context.CancellationToken).ConfigureAwait(false);
            return new(done);
        }, isEnabled)
        {
            Icon = icon,
        };
}
