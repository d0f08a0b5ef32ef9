using System.Globalization;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RocketAspire.Client;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>Ends nodes and returns when nothing of them runs any more.</summary>
/// <param name="nodes">The latest event of each node.</param>
internal delegate Task EndNodes(IReadOnlyList<ResourceEvent> nodes, CancellationToken cancellationToken);

/// <summary>
/// Stops nodes for the commands Stop and Restart and at the end of the AppHost. Aspire's control plane alone would give a process
/// only 6 s, and a container 10 s. At the end of the AppHost, <see cref="ServiceStop"/> comes first.
/// </summary>
/// <remarks>After a killed AppHost, containers get only the control plane's 10 s.</remarks>
internal sealed class OrderlyEnd(
    DistributedApplicationModel model, ResourceNotificationService notifications, IOptions<HostOptions> host,
    IHostApplicationLifetime lifetime, IServiceProvider provider)
    : LifecycleService
{
    /// <summary>
    /// Apache's broker takes 11 to 17 s, and longer when several end at once on a busy machine. When its end is cut short, it reads its
    /// log again at the next start.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(40);

    /// <summary><see cref="Limit"/> as a command line argument.</summary>
    public static readonly string Seconds = Limit.TotalSeconds.ToString(CultureInfo.InvariantCulture);

    /// <summary>The part of the host's shutdown timeout that remains for the rest of the application.</summary>
    private static readonly TimeSpan Reserve = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private ServiceStop? _services;
    private Task? _end;

    public static void Attach(IResourceBuilder<IResource> node, EndNodes end) => node.WithAnnotation(new Ending(end));

    public static void AddTo(IDistributedApplicationBuilder app)
    {
        app.Services.AddHostedService<OrderlyEnd>();
        // By then Aspire has added its commands.
        app.Eventing.Subscribe<InitializeResourceEvent>(static (e, _) =>
        {
            if (e.Resource.Annotations.OfType<Ending>().SingleOrDefault() is { } ending)
                PrecedeCommands(e.Resource, ending.End, e.Notifications);
            return Task.CompletedTask;
        });
    }

    private static void PrecedeCommands(IResource node, EndNodes end, ResourceNotificationService notifications)
    {
        var annotations = node.Annotations;
        for (var i = 0; i < annotations.Count; i++)
        {
            if (annotations[i] is ResourceCommandAnnotation { Name: "stop" or "restart" } command)
                annotations[i] = Precede(command, node, end, notifications);
        }
    }

    public override Task StartingAsync(CancellationToken cancellationToken)
    {
        _services = ServiceStop.Watch(model, provider);
        lifetime.ApplicationStopping.Register(StopServicesOfUnfinishedStart);
        return Task.CompletedTask;
    }

    /// <summary>The host's start lasts while any resource waits, and a host that is interrupted then skips its stop phases.</summary>
    private void StopServicesOfUnfinishedStart()
    {
        if (_services is not { } services || lifetime.ApplicationStarted.IsCancellationRequested) return;
        Task.Run(() => services.RunAsync(CancellationToken.None)).GetAwaiter().GetResult();
    }

    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_services is null && !model.Resources.Any(static one => one.HasAnnotationOfType<Ending>())) return Task.CompletedTask;
        // A host's StopAsync signals the stop only after this phase, so probes and terminal would report the nodes as lost.
        lifetime.StopApplication();
        // A test and the AppHost's Run both stop the host, and neither may reach the control plane early.
        lock (_gate) return _end ??= EndAllAsync(cancellationToken);
    }

    /// <summary>Ends the services and then all nodes, before the control plane does, and within the host's shutdown timeout.</summary>
    private async Task EndAllAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (host.Value.ShutdownTimeout > Reserve) limit.CancelAfter(host.Value.ShutdownTimeout - Reserve);
        try
        {
            if (_services is not null) await _services.RunAsync(limit.Token).ConfigureAwait(false);
            await Task.WhenAll(
                from node in model.Resources
                from ending in node.Annotations.OfType<Ending>()
                group node by ending.End into nodes
                select EndAsync([.. nodes], nodes.Key, notifications, limit.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The control plane ends the nodes that still run.
        }
    }

    private static ResourceCommandAnnotation Precede(
        ResourceCommandAnnotation command,
        IResource node,
        EndNodes end,
        ResourceNotificationService notifications
    ) =>
        new(
            command.Name,
            command.DisplayName,
            command.UpdateState,
            async context =>
            {
                await EndAsync([node], end, notifications, context.CancellationToken).ConfigureAwait(false);
                return await command.ExecuteCommand(context).ConfigureAwait(false);
            },
            command.DisplayDescription,
            parameter: null,
            command.ConfirmationMessage,
            command.IconName,
            command.IconVariant,
            command.IsHighlighted
        );

    private static async Task EndAsync(
        IReadOnlyList<IResource> nodes,
        EndNodes end,
        ResourceNotificationService notifications,
        CancellationToken cancellationToken
    )
    {
        var running = new List<ResourceEvent>();
        foreach (var node in nodes)
        {
            if (!notifications.TryGetCurrentState(node.Name, out var current) || !current.Snapshot.IsRunning) continue;
            running.Add(current);
            // Without this state the reporter would show the end as a failure.
            await notifications.PublishUpdateAsync(node, static s => s with { State = KnownResourceStates.Stopping }).ConfigureAwait(false);
        }

        if (running.Count > 0) await end(running, cancellationToken).ConfigureAwait(false);
    }

    private sealed record Ending(EndNodes End) : IResourceAnnotation;
}
