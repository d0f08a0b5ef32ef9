using System.Collections.Immutable;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Reporting;

/// <summary>
/// What the dashboard shows of a node beside what the control plane knows: its role, that it is paused or isolated, and what is wrong.
/// </summary>
internal static class NodeDisplay
{
    public const string Role = "rocketmq.role";
    public const string Fault = "rocketmq.fault";

    // Above the properties of the control plane.
    private const int FirstPlace = -10;

    /// <summary>Returns the same snapshot when that shows the state already.</summary>
    public static CustomResourceSnapshot Describe(CustomResourceSnapshot snapshot, IRocketMQNode node, NodeState state)
    {
        var isLeader = state.IsWell && state.Probe.Leads && node.Broker?.HasElectedMaster == true;
        var properties = With(snapshot.Properties, Role, "Role", isLeader ? $"{node.Role}, leader" : node.Role);
        properties = With(properties, Fault, "Fault", state.Fault);
        var urls = WithLabel(snapshot.Urls, "tcp://" + node.Address, LabelOf(node, state));
        var shownState = ShownStateOf(snapshot, state);

        var isShown = properties == snapshot.Properties && urls == snapshot.Urls && shownState == snapshot.State;
        return isShown ? snapshot : snapshot with { State = shownState, Properties = properties, Urls = urls };
    }

    /// <summary>Replaces only the state of a running node, so that the control plane's report of an end always stays.</summary>
    private static ResourceStateSnapshot? ShownStateOf(CustomResourceSnapshot snapshot, NodeState state)
    {
        if (!snapshot.IsRunning || state.Pause == NodePause.FromOutside) return snapshot.State;
        if (state.IsPaused) return AddedStates.Paused;
        if (state.IsIsolated) return AddedStates.Isolated;
        var showsEndedFault = snapshot.State == AddedStates.Paused || snapshot.State == AddedStates.Isolated;
        return showsEndedFault ? KnownResourceStates.Running : snapshot.State;
    }

    /// <summary>Null for a node of an electing group that neither leads nor follows.</summary>
    private static string? LabelOf(IRocketMQNode node, NodeState state)
    {
        // The list of Aspire 17 shows a state only as a dot.
        if (state.IsPaused) return "paused";
        if (state.IsIsolated) return "isolated";
        if (node.Broker is not { } broker) return "name server";
        if (!broker.HasElectedMaster) return broker.IsMaster ? "master" : "slave";
        if (!state.IsWell) return null;
        return state.Probe.Leads ? "leader" : "follower";
    }

    /// <summary>The column of addresses is the only one in the dashboard's list that shows a text of ours for a process.</summary>
    private static ImmutableArray<UrlSnapshot> WithLabel(ImmutableArray<UrlSnapshot> urls, string address, string? label)
    {
        var before = urls.FirstOrDefault(url => url.Name is null && url.Url == address);
        if (before?.DisplayProperties.DisplayName == label) return urls;
        var others = before is null ? urls : urls.Remove(before);
        if (label is null) return others;
        return others.Add(new(Name: null, address, IsInternal: false) { DisplayProperties = new(label) });
    }

    private static ImmutableArray<ResourcePropertySnapshot> With(
        ImmutableArray<ResourcePropertySnapshot> properties, string name, string display, string? value)
    {
        var before = properties.FirstOrDefault(property => property.Name == name);
        if (before?.Value as string == value) return properties;
        var others = before is null ? properties : properties.Remove(before);
        if (value is null) return others;
        return others.Add(new(name, value) { DisplayName = display, IsHighlighted = true, SortOrder = FirstPlace });
    }
}
