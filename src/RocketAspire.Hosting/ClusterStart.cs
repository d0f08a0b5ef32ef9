using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Declarations;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Reporting;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting;

/// <summary>
/// The start of one cluster, in the order in which it happens: <see cref="StartAsync"/> before Aspire starts any resource,
/// <see cref="InitializeAsync"/> when the model is final, <see cref="BeforeNodeAsync"/> for each node, <see cref="OnReadyAsync"/> when the
/// cluster is ready, and <see cref="AfterWaitsAsync"/> for each service that has waited for it.
/// </summary>
/// <remarks>
/// It is the one subscriber for a cluster's start. Aspire runs handlers in the order of their subscriptions, which no file would show if
/// each component subscribed itself. Apart from it, only single resources, the stop commands, the delay of Aspire's dashboard and
/// publishing have handlers.
/// </remarks>
internal sealed class ClusterStart
{
    private readonly IResourceBuilder<RocketMQClusterResource> _builder;
    private readonly IDistributedApplicationBuilder _app;
    private readonly RocketMQClusterResource _cluster;
    private readonly ClusterBuilder _plan;
    private readonly ClusterReadiness _readiness;
    private readonly DeclaredResources _declared;
    private readonly RepairNotice _repair;

    // The first cluster also starts what all clusters of the AppHost share.
    private readonly bool _isFirst;

    private ClusterStart(IResourceBuilder<RocketMQClusterResource> builder)
    {
        _builder = builder;
        _app = builder.ApplicationBuilder;
        _cluster = builder.Resource;
        _plan = ClusterBuilder.Of(_cluster);
        _readiness = new(_cluster);
        _declared = new(_cluster, _readiness);
        _repair = new(_cluster, _plan);
        _isFirst = !_app.Services.Any(static service => service.ServiceType == typeof(ClusterOutcome));
    }

    /// <summary><c>AddRocketMQ</c> calls it, so these handlers run before those that the AppHost adds to the cluster.</summary>
    public static void Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var start = new ClusterStart(cluster);
        start.AddServices();
        var eventing = cluster.ApplicationBuilder.Eventing;
        eventing.Subscribe<BeforeStartEvent>(start.StartAsync);
        eventing.Subscribe<InitializeResourceEvent>(cluster.Resource, start.InitializeAsync);
        eventing.Subscribe<BeforeResourceStartedEvent>(start.BeforeNodeAsync);
        eventing.Subscribe<ResourceReadyEvent>(start.OnReadyAsync);
    }

    /// <summary>A cluster that is published starts nothing. It only checks its settings.</summary>
    public static void AttachForPublishing(IResourceBuilder<RocketMQClusterResource> builder)
    {
        var (app, cluster) = (builder.ApplicationBuilder, builder.Resource);
        app.Eventing.Subscribe<BeforeStartEvent>((e, _) =>
        {
            cluster.Notices.Start(cluster, e.Services);
            HostKinds.ReaderOf(app).CheckSections(app.Configuration, refuses: false, cluster.Notices.Warn);
            ClusterBuilder.Of(cluster).CheckSettings();
            ProxyClients.WarnOfMissingProxy(app, cluster);
            return Task.CompletedTask;
        });
    }

    private void AddServices()
    {
        var services = _app.Services;
        services.AddKeyedSingleton(_cluster, (provider, _) => new ClusterParts(_cluster, provider));
        if (_isFirst)
        {
            services.AddSingleton(new ClusterOutcome(HostKinds.Of(_app)));
            // Also with a folder that is kept: the nodes end before the AppHost does.
            _ = Caretaker.Of(_app);
            OrderlyEnd.AddTo(_app);
            ServicePorts.AddTo(_app);
        }

        _builder.WithAnnotation(_readiness).WithHealthCheck(OwnHealthChecks.KeyOf(_cluster));
        services.AddHealthChecks();
        services.Configure<HealthCheckServiceOptions>(_readiness.AddHealthChecks);
        services.Configure<HealthCheckServiceOptions>(_declared.AddHealthChecks);
        QuietHealthService.AddTo(services, _cluster.HealthChecks);

        // This handler must follow Aspire's own, which carries out the waits.
        services.AddSingleton<IHostedService>(
            new LateSubscriptions(() => _app.Eventing.Subscribe<BeforeResourceStartedEvent>(AfterWaitsAsync)));
    }

    private async Task StartAsync(BeforeStartEvent e, CancellationToken cancellationToken)
    {
        var services = e.Services;
        var parts = ClusterParts.Of(services, _cluster);
        _cluster.Notices.Start(_cluster, services);
        ClusterPorts.HoldUntilEnd(services);

        // 1. Finish the plan with what only the whole model tells.
        _plan.Complete();
        _plan.CheckSettings();
        _plan.Engine.AvoidTakenPorts(_cluster);
        _plan.CheckCalls();

        // 2. Connect the services, and move their waits to the cluster's gates.
        ServiceConnections.Adapt(_app, _cluster);
        ProxyClients.WarnOfMissingProxy(_app, _cluster);
        if (_isFirst) AbsentDashboard.StopRetries(e.Model, services);
        parts.States.InsertGates(e);
        parts.Life.AdaptModel();

        // 3. Create the temporary folders. From here on, the caretaker removes what the AppHost leaves.
        var caretaker = services.GetRequiredService<Caretaker>();
        if (_isFirst) caretaker.Start(services);

        // 4. Watch the nodes. The probes wait for the first node, and topics and groups until all nodes are ready.
        parts.Feed.Start();
        if (_plan.Problem is null)
        {
            parts.Probes.Start();
            ClusterCommands.AddTo(_builder, services);
            _declared.Start(_app, services);
        }

        // 5. An AppHost for clusters ends now if a node can't start. In an application, only the cluster fails.
        var kind = HostKinds.Of(_app);
        if (kind != HostKind.Application) await parts.Checks.CheckAllAsync(kind, cancellationToken).ConfigureAwait(false);
        else if (_plan.Problem is { } problem) await parts.Life.FailAsync(problem).ConfigureAwait(false);

        // 6. Put the application's containers on the cluster's network.
        ContainerClients.Connect(_builder, services, _plan.Engine.ClientNetwork, parts.Checks.PrepareAsync);

        // 7. Report in the terminal, for all clusters.
        if (!_isFirst) return;
        StandaloneHost.Start(_app, services, () => caretaker.AllEndedUnreported);
        HostReporter.Start(_app, services);
        ClusterDoctor.Start(e.Model, services, _plan.Settings.Doctor);
    }

    /// <summary>Until this event, other handlers may change the model, which the loops read.</summary>
    private Task InitializeAsync(InitializeResourceEvent e, CancellationToken cancellationToken)
    {
        var parts = ClusterParts.Of(e.Services, _cluster);
        parts.States.Start();
        parts.Display.Start(_cluster);
        parts.Faults.Start();
        return parts.Life.InitializeAsync(cancellationToken);
    }

    /// <summary>Runs before each start of a node, also after a kill. An exception refuses that start.</summary>
    private async Task BeforeNodeAsync(BeforeResourceStartedEvent e, CancellationToken cancellationToken)
    {
        if (e.Resource is not IRocketMQNode node || node.Cluster != _cluster) return;
        var parts = ClusterParts.Of(e.Services, _cluster);
        parts.Feed.CatchUp(node);
        _cluster.NodeStates.NoteRefusal(node, reason: null);
        try
        {
            await _plan.Engine.PrepareNodeAsync(node, e.Services, cancellationToken).ConfigureAwait(false);
            await parts.Life.AdmitAsync(node, cancellationToken).ConfigureAwait(false);
            _cluster.NodeStates.NoteStart(node);
            _readiness.NoteNodeStart();
            await parts.Checks.PrepareAsync(cancellationToken).ConfigureAwait(false);
            parts.Checks.Check(node);
        }
        catch (RocketMQSettingException refusal)
        {
            _cluster.NodeStates.NoteRefusal(node, refusal.Message);
            throw;
        }
    }

    /// <summary>Proxy, console and dashboard start at the cluster's event too; see <see cref="Engines.OptionalResource"/>.</summary>
    private Task OnReadyAsync(ResourceReadyEvent e, CancellationToken cancellationToken)
    {
        ClusterParts.Of(e.Services, _cluster).States.NoteReadyEvent(e.Resource);
        if (e.Resource == _cluster) _readiness.NoteReadyEvent();
        _repair.OnReady(e);
        return Task.CompletedTask;
    }

    /// <summary>Runs for each resource when Aspire has carried out its waits.</summary>
    private Task AfterWaitsAsync(BeforeResourceStartedEvent e, CancellationToken cancellationToken) =>
        ClusterParts.Of(e.Services, _cluster).States.AdmitAsync(e.Resource, cancellationToken);
}
