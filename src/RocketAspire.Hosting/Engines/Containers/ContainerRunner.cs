using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Engines.Containers;

/// <param name="shared">Null unless all containers join the network of one.</param>
internal sealed class ContainerRunner(
    IDistributedApplicationBuilder app, ContainerProgram program, ContainerSlot slot, ContainerNetwork network, SharedNetwork? shared,
    ContainerImage image)
{
    // Proxy and dashboard have no store to flush.
    private const string SecondsWithoutStore = "5";

    // What the engine itself needs to stop containers, on a busy machine.
    private static readonly TimeSpan EngineDelay = TimeSpan.FromSeconds(10);

    public ContainerProgram Program => program;

    public bool IsOnHostNetwork => network.Reach == ContainerReach.Host;

    public static string NameOf(IResource container) => container.Annotations.OfType<ContainerNameAnnotation>().Last().Name;

    public IResourceBuilder<IRocketMQNode> AddNode(IResourceBuilder<RocketMQContainerResource> container, Func<PlannedNode> plan)
    {
        var name = container.Resource.Name;
        // A broker that closes its files in order needs no recovery, also when the engine's own command stops it.
        List<string> options = ["--no-healthcheck", "--stop-timeout", OrderlyEnd.Seconds, .. slot.Label];
        if (shared is null) options.AddRange(["--hostname", name]);
        // The host's DNS doesn't know the container's name. A JVM repeats the lookup, for more than a minute when no answer comes.
        if (IsOnHostNetwork) options.AddRange(["--add-host", $"{name}:{RocketMQSettings.Loopback}"]);
        container
            .WithContainerName(slot.ContainerName(plan().Name))
            .WithContainerRuntimeArgs(context => NodeEngine.AddAll(context.Args, [.. options, .. NetworkOptions(plan())]));

        IResourceBuilder<IRocketMQNode> added = network.IsOneNamespace
            ? AddProcess(new RocketMQProcessResource(name, plan().Identity, program.Name, plan().DataPath), container.Resource)
            : app.AddResource(container.Resource);
        OrderlyEnd.Attach(added, EndNodesAsync);
        return added;
    }

    /// <summary>Adds a container that is no node. It gets any free address, and is found at a published port.</summary>
    public IResourceBuilder<IResourceWithEndpoints> AddOptional(IResourceBuilder<ContainerResource> container, string name)
    {
        container
            .WithContainerName(slot.ContainerName(name))
            .WithContainerRuntimeArgs(["--no-healthcheck", .. slot.Label, .. NetworkOptions(node: null)]);
        if (!network.IsOneNamespace) return app.AddResource(container.Resource);

        var process = AddProcess(new ExecutableResource(container.Resource.Name, program.Name, Path.GetTempPath()), container.Resource);
        OrderlyEnd.Attach(process, (running, token) => EndAsync(running, SecondsWithoutStore, token));
        return process;
    }

    /// <inheritdoc cref="ContainerProcess"/>
    private IResourceBuilder<T> AddProcess<T>(T process, ContainerResource container)
        where T : ExecutableResource =>
        app.AddResource(process).Runs(container, (name, token) => program.RunAsync(["rm", "--force", name], token));

    private IEnumerable<string> NetworkOptions(PlannedNode? node)
    {
        if (IsOnHostNetwork) return ["--network", "host"];
        if (shared is not null) return shared.Options;
        if (node is null) return ["--network", slot.Network];
        // Aspire adds its own network too, so an address must name its network.
        if (network.Reach == ContainerReach.OwnAddress)
            return ["--network", program.Name == "podman" ? $"{slot.Network}:ip={node.Host}" : $"name={slot.Network},ip={node.Host}"];

        List<string> options = ["--network", slot.Network];
        foreach (var port in PortsOf(node)) options.AddRange(["--publish", $"{node.Host}:{port}:{port}"]);
        return options;
    }

    private static IEnumerable<int> PortsOf(PlannedNode node)
    {
        if (node.Broker is not { } broker) return [node.Port];
        return NodeView.OfBroker(node.Name, node.Host, broker.Conf).Ports.Select(static port => port.Port);
    }

    private Task EndNodesAsync(IReadOnlyList<ResourceEvent> nodes, CancellationToken cancellationToken) =>
        EndAsync(nodes, OrderlyEnd.Seconds, cancellationToken);

    /// <summary>The control plane can't stop a paused container, and gives one 10 s: enough for our own nodes, not for Apache's.</summary>
    private async Task EndAsync(IReadOnlyList<ResourceEvent> nodes, string seconds, CancellationToken cancellationToken)
    {
        string[] names = [.. nodes.Select(static node => NameOf(node.Resource))];
        string[] listPaused = ["ps", "--filter", "status=paused", "--format", "{{.Names}}"];
        var answer = await program.RunAsync(listPaused, cancellationToken).ConfigureAwait(false);
        var paused = answer.Output.Split('\n').Intersect(names).ToList();
        if (paused.Count > 0) await program.RunAsync(["unpause", .. paused], cancellationToken).ConfigureAwait(false);

        // On Windows, the end of the engine's program doesn't end its container.
        var isLeftToControlPlane = image.IsOurs && !network.IsOneNamespace;
        if (isLeftToControlPlane) return;
        await program.RunAsync(["stop", "-t", seconds, .. names], OrderlyEnd.Limit + EngineDelay, cancellationToken).ConfigureAwait(false);
    }
}
