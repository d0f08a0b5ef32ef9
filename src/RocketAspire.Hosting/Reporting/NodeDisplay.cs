using System.Collections.Immutable;
using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Reporting;

/// <summary>
/// What the dashboard shows of a node beside what the control plane knows: its role, that it is paused or isolated, and what is wrong.
/// </summary>
internal static class NodeDisplay
{
    public const string Role = "rocketmq.role";
    public const string Fault = "rocketmq.fault";
    public const string Leader = "leader";

    // Above the properties of the control plane.
    private const int FirstPlace = -10;

    // The user or the application is stopping the node.
    private const int Terminated = NodeEnd.ByASignal + 15;

    /// <summary>Adds role and faults to the snapshot, unless it already has them.</summary>
    /// <param name="faults">The faults in force on the node.</param>
    /// <param name="duty">What the node does in its group now, such as <see cref="Leader"/>.</param>
    public static CustomResourceSnapshot Describe(
        CustomResourceSnapshot snapshot, IRocketMQNode node, FaultsInForce faults, string? duty = null)
    {
        var (state, fault) = Look(snapshot, node, faults);
        var properties = With(snapshot.Properties, Role, "Role", duty == Leader ? $"{node.Role}, {Leader}" : node.Role);
        properties = With(properties, Fault, "Fault", fault);
        // The list of Aspire 17 shows a state only as a dot.
        var label = state?.Text is NodeStates.Paused or NodeStates.Isolated ? state.Text.ToLowerInvariant() : duty;
        var urls = WithDuty(snapshot.Urls, "tcp://" + node.Address, label);
        return properties == snapshot.Properties && state == snapshot.State && urls == snapshot.Urls
            ? snapshot
            : snapshot with { State = state, Properties = properties, Urls = urls };
    }

    public static bool IsPaused(CustomResourceSnapshot snapshot) => Offers(snapshot, "resume");

    /// <summary>The column of addresses is the only one in the dashboard's list that shows a text of ours for a process.</summary>
    private static ImmutableArray<UrlSnapshot> WithDuty(ImmutableArray<UrlSnapshot> urls, string address, string? duty)
    {
        var before = urls.FirstOrDefault(url => url.Name is null && url.Url == address);
        if (before?.DisplayProperties.DisplayName == duty) return urls;
        var others = before is null ? urls : urls.Remove(before);
        return duty is null ? others : others.Add(new(Name: null, address, IsInternal: false) { DisplayProperties = new(duty) });
    }

    private static (ResourceStateSnapshot? State, string? Fault) Look(
        CustomResourceSnapshot snapshot,
        IRocketMQNode node,
        FaultsInForce faults
    )
    {
        var state = snapshot.State;
        if (!NodeStates.IsRunning(snapshot)) return (state, EndOf(snapshot, node));
        if (IsPaused(snapshot))
            return (Warning(NodeStates.Paused), "paused: its connections stay open and fall silent (Resume ends it)");
        // Only an isolated container has `heal` enabled for that reason. A broker with fault control always has it enabled.
        if (node.Faults is null && Offers(snapshot, "heal"))
            return (Warning(NodeStates.Isolated), "isolated: its container is off its network (Heal ends it)");
        if (faults.IsIsolated) return (Warning(NodeStates.Isolated), faults.Text);
        // The control plane's own word for a container that somebody paused has no style.
        var isOurs = state!.Text is NodeStates.Paused or NodeStates.Isolated && state.Style is not null;
        return (isOurs ? KnownResourceStates.Running : state, faults.Text);
    }

    private static string? EndOf(CustomResourceSnapshot snapshot, IRocketMQNode node)
    {
        if (!KnownResourceStates.TerminalStates.Contains(snapshot.State?.Text)) return null;
        if (node.Cluster.Refusals.TryGetValue(node.Name, out var refusal)) return "not started: " + refusal;
        return snapshot.ExitCode switch
        {
            null or 0 or Terminated => null,
            NodeEnd.Killed when node.Cluster.KilledByCommand.ContainsKey(node.Name) => NodeStates.KilledByCommand,
            NodeEnd.Killed => "killed from outside, perhaps for lack of memory",
            > NodeEnd.ByASignal and var code =>
                string.Create(CultureInfo.InvariantCulture, $"ended by signal {code - NodeEnd.ByASignal}; its console log may say why"),
            var code => string.Create(CultureInfo.InvariantCulture, $"ended with code {code}; its console log says why"),
        };
    }

    private static ResourceStateSnapshot Warning(string text) => new(text, KnownResourceStateStyles.Warn);

    /// <summary>A command that undoes something is enabled while there is something to undo.</summary>
    private static bool Offers(CustomResourceSnapshot snapshot, string command) =>
        snapshot.Commands.Any(c => c.Name == command && c.State == ResourceCommandState.Enabled);

    public static string? FaultOf(CustomResourceSnapshot snapshot) =>
        snapshot.Properties.FirstOrDefault(static p => p.Name == Fault)?.Value as string;

    private static ImmutableArray<ResourcePropertySnapshot> With(
        ImmutableArray<ResourcePropertySnapshot> properties,
        string name,
        string display,
        string? value
    )
    {
        var before = properties.FirstOrDefault(p => p.Name == name);
        if (before?.Value as string == value) return properties;
        var others = before is null ? properties : properties.Remove(before);
        return value is null
            ? others
            : others.Add(new ResourcePropertySnapshot(name, value)
            {
                DisplayName = display,
                IsHighlighted = true,
                SortOrder = FirstPlace,
            });
    }
}
