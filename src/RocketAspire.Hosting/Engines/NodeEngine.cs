using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Engines;

/// <summary>Turns the nodes of a cluster into resources of one kind, and knows the addresses of such nodes.</summary>
internal abstract class NodeEngine(IDistributedApplicationBuilder app)
{
    // By their names in the plan. A node that leaves the plan stays here, so that it returns with what the AppHost added to it.
    private readonly Dictionary<string, Node> _nodes = new(StringComparer.OrdinalIgnoreCase);

    protected IDistributedApplicationBuilder App => app;

    public static NodeEngine Create(
        IDistributedApplicationBuilder app, RocketMQSettings settings, string? home = null, NodeEngine? previous = null) =>
        settings.Engine switch
        {
            ClusterEngine.Embedded => new EmbeddedEngine(app, settings),
            ClusterEngine.Container => new ContainerNodes(app, settings, previous as ContainerNodes),
            ClusterEngine.Distribution => new DistributionEngine(app, settings, home),
            var other => throw new NotSupportedException($"no nodes are known for {other}"),
        };

    /// <summary>Returns this engine when it can follow the settings. Otherwise its resources leave the model, for a new engine.</summary>
    /// <param name="distributionHome">Null: the folder that ROCKETMQ_HOME names.</param>
    public NodeEngine For(RocketMQSettings settings, string? distributionHome, RocketMQClusterResource cluster)
    {
        if (TryAdopt(settings, distributionHome)) return this;
        var next = Create(app, settings, distributionHome, this);
        Leave(cluster);
        return next;
    }

    public void Leave(RocketMQClusterResource cluster)
    {
        foreach (var resource in _nodes.Values.Select(static node => node.Builder.Resource).Concat(OptionalResources))
            app.Resources.Remove(resource);
        (cluster.Proxy, cluster.ProxyRemoting) = (null, null);
    }

    /// <param name="dataPath">The folder in which each node has a subfolder.</param>
    public abstract Placement Placement(int portOffset, string dataPath);

    /// <summary>
    /// Runs before the first node starts: checks this machine, and creates what the nodes need beside their settings files.
    /// </summary>
    /// <exception cref="RocketMQSettingException">Something is missing, in one line with the next step.</exception>
    public abstract Task PrepareAsync(ClusterTopology topology, string dataPath, CancellationToken cancellationToken);

    /// <summary>Moves the ports that the finished model has given to other resources.</summary>
    public virtual void AvoidTakenPorts(RocketMQClusterResource cluster)
    {
    }

    /// <summary>Runs before each start of a node, and before the checks of its ports and its store.</summary>
    public virtual Task PrepareNodeAsync(IRocketMQNode node, IServiceProvider services, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Replaces the store of a broker with a copy of another broker's. Neither may run.</summary>
    public virtual Task ReplaceStoreAsync(BrokerNode broker, BrokerNode source) =>
        Task.Run(() => SparseStoreCopy.Replace(broker.StoreDirectory, source.StoreDirectory));

    /// <summary>How long a cluster may take to get ready before the doctor looks at it.</summary>
    public virtual TimeSpan ReadyLimit => TimeSpan.FromSeconds(30);

    /// <summary>Names the ports that other machines can reach although the user didn't ask for it; null when there are none.</summary>
    public virtual string? ExposureWarning => null;

    /// <summary>Whether the folders that brokers are told to keep their stores in are folders of this machine.</summary>
    public virtual bool StoresAreHere => true;

    /// <summary>Whether an empty master takes the log of its slave, so that its start loses nothing.</summary>
    public virtual bool RecoversEmptyMasters => false;

    /// <summary>Whether a master with access control serves the requests by which its copies learn the consumers' offsets.</summary>
    public virtual bool CopiesCanSign(ClusterTopology topology) => true;

    /// <summary>Whether the brokers start with the offsets repair. Only a running broker tells whether that worked.</summary>
    public virtual bool TriesOffsetsRepair(ClusterTopology topology) => false;

    /// <summary>Whether Apache's dashboard runs beside the nodes, at the console's usual port.</summary>
    public virtual bool HasDashboard => false;

    /// <summary>Whether the engine itself holds the nodes' ports from <see cref="PrepareAsync"/> on.</summary>
    public virtual bool HoldsPorts => false;

    /// <summary>Adds what containers of the application need when they can't reach the brokers.</summary>
    public virtual void ServeContainers(RocketMQClusterResource cluster)
    {
    }

    /// <summary>The most that one node's heap may take; null for nodes without one of a fixed size.</summary>
    public virtual long? HeapBytes(bool isDLedger) => null;

    /// <summary>
    /// The network on which containers of the application reach the nodes at their addresses; null when they need none or none would help.
    /// </summary>
    public virtual string? ClientNetwork => null;

    /// <summary>
    /// Runs the doctor's checks for this engine, such as the image's architecture and the network between containers.
    /// </summary>
    public virtual Task<IReadOnlyList<DoctorFinding>> ExamineAsync(ClusterTopology topology, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<DoctorFinding>>([]);

    /// <summary>Adds the resources of new nodes to the model, and removes those of nodes that the cluster's topology lacks.</summary>
    /// <returns>Name servers first, each group's master before its slaves.</returns>
    public IReadOnlyList<IRocketMQNode> Follow(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var plans = PlannedNode.AllOf(cluster.Resource);
        foreach (var name in _nodes.Keys.Except(plans.Select(static plan => plan.Name), StringComparer.OrdinalIgnoreCase))
            app.Resources.Remove(_nodes[name].Builder.Resource);
        var nodes = plans.ConvertAll(FollowNode);
        foreach (var node in nodes)
        {
            var groupName = node.Plan.Broker?.BrokerName;
            var group = groupName is null ? [] : nodes.FindAll(other => other != node && other.Plan.Broker?.BrokerName == groupName);
            FollowGroup(node, [.. group.Select(static other => (other.Builder.Resource.Name, other.Plan.Identity.PeerName))]);
            node.Plan.Identity.Faults?.Peers = [.. group.Prepend(node).Select(static one => one.Plan.Identity.PeerName).Order()];
        }

        if (cluster.Resource.Topology is { } topology) AddOptionalResources(cluster, topology);
        return nodes.ConvertAll(static node => node.Builder.Resource);
    }

    /// <summary>Gives the cluster's proxy a remoting port; null when this engine has no such proxy.</summary>
    public virtual EndpointReference? OpenProxyRemoting(ProxyPlace place, int port) => null;

    protected virtual IEnumerable<IResource> OptionalResources => [];

    /// <summary>Takes changed settings; false when they need other resources.</summary>
    protected abstract bool TryAdopt(RocketMQSettings settings, string? distributionHome);

    /// <summary>Adds what runs beside the nodes; called again when the plan changes. Readiness doesn't wait for it.</summary>
    protected virtual void AddOptionalResources(IResourceBuilder<RocketMQClusterResource> cluster, ClusterTopology topology)
    {
    }

    /// <summary>Whether a node's address is one of this machine's, not one of a network behind it.</summary>
    protected virtual bool ListensOnItsAddress => true;

    /// <summary>Creates a node's resource, once, and adds it to the model.</summary>
    /// <param name="plan">Returns the node as it is planned by then. Callbacks call it at the start, and so get the finished plan.</param>
    protected abstract IResourceBuilder<IRocketMQNode> Add(string name, Func<PlannedNode> plan);

    /// <summary>Updates the engine's annotations for which Aspire has no callback.</summary>
    protected virtual void Update(PlannedNode plan)
    {
    }

    protected virtual NodeFaults? FaultsOf(string name, PlannedNode plan) => null;

    /// <param name="others">The other nodes of its group by their names as peers; none for a name server.</param>
    protected abstract IEnumerable<NodeCommand> CommandsOf(IRocketMQNode node, IReadOnlyList<(string Node, string Peer)> others);

    public static void AddAll(IList<object> arguments, IEnumerable<string> more)
    {
        foreach (var argument in more) arguments.Add(argument);
    }

    private Node FollowNode(PlannedNode plan)
    {
        var node = _nodes.GetValueOrDefault(plan.Name);
        var name = node?.Builder.Resource.Name ?? Unique(plan);
        var faults = FaultsOf(name, plan);
        // The AppHost may hold the earlier object, which must learn of new peers too.
        if (node?.Plan.Identity.Faults is { } earlier && earlier.SocketPath == faults?.SocketPath) faults = earlier;
        plan = plan with { Identity = plan.Identity with { Faults = faults } };
        if (node is null) node = _nodes[plan.Name] = new Node(this, name, plan);
        else if (!app.Resources.Contains(node.Builder.Resource)) app.AddResource(node.Builder.Resource);
        node.Plan = plan;
        node.Builder.WithEndpoint(IRocketMQNode.EndpointName, e => e.ListenAt("tcp", plan.Port, ListensOnItsAddress ? plan.Host : null));
        if (node.Builder.Resource is RocketMQContainerResource container) container.Identity = plan.Identity;
        if (node.Builder.Resource is RocketMQProcessResource process)
        {
            process.Identity = plan.Identity;
            app.CreateResourceBuilder(process).WithWorkingDirectory(plan.DataPath);
        }

        Update(plan);
        return node;
    }

    /// <summary>Commands name the other nodes of the group, so they change with it. The AppHost's own commands stay.</summary>
    private void FollowGroup(Node node, List<(string Node, string Peer)> others)
    {
        if (node.Others?.SequenceEqual(others) == true) return;
        var annotations = node.Builder.Resource.Annotations;
        foreach (var command in node.Commands) annotations.Remove(command);
        var count = annotations.Count;
        foreach (var command in CommandsOf(node.Builder.Resource, others)) command.AddTo(node.Builder);
        (node.Others, node.Commands) = (others, [.. annotations.Skip(count)]);
    }

    /// <summary>A second cluster in one AppHost has nodes of the same names.</summary>
    private string Unique(PlannedNode plan) => app.Resources.Any(r => r.Name.Equals(plan.Name, StringComparison.OrdinalIgnoreCase))
        ? $"{plan.Identity.Cluster.Name}-{plan.Name}"
        : plan.Name;

    private sealed class Node
    {
        public Node(NodeEngine engine, string name, PlannedNode plan)
        {
            Plan = plan;
            Builder = engine.Add(name, () => Plan)
                // Only clients speak this protocol: in a browser the address leads nowhere.
                .WithUrlForEndpoint(IRocketMQNode.EndpointName, static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
                .WithIconName(plan.Identity.IsNameServer ? "Router" : "Mail")
                .WithTypeLabel(plan.Identity.IsNameServer ? "RocketMQ name server" : "RocketMQ broker")
                .WithParentRelationship(plan.Identity.Cluster);
            Builder.WithHealthCheck(OwnHealthChecks.KeyOf(Builder.Resource));
        }

        public IResourceBuilder<IRocketMQNode> Builder { get; }

        public PlannedNode Plan { get; set; }

        public List<(string Node, string Peer)>? Others { get; set; }

        public List<IResourceAnnotation> Commands { get; set; } = [];
    }
}
