using System.Diagnostics;
using System.Reflection;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Standalone;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Passes Aspire's events, one at a time, to the reporters that print the clusters, nodes and services of an AppHost.</summary>
internal sealed class HostReporter
{
    private const string Name = "the report of the nodes' states";

    private readonly IServiceProvider _services;
    private readonly ClusterOutcome _outcome;
    private readonly ClusterView _view;
    private readonly NodeReporter _nodes;
    private readonly ClusterReporter _clusters;
    private readonly ServiceReporter _projects;

    private HostReporter(IServiceProvider services, DateTime began)
    {
        _services = services;
        _outcome = services.GetRequiredService<ClusterOutcome>();
        _view = ClusterView.Create(_outcome.EndsHost);
        _nodes = new(services, _view);
        _clusters = new(services, _view, _nodes, began);
        _projects = new(services, _view);
    }

    public static void Start(IDistributedApplicationBuilder app, IServiceProvider services)
    {
        // A test's process is older than the AppHost in it.
        var isOwnProcess = app.AppHostAssembly == Assembly.GetEntryAssembly();
        var reporter = new HostReporter(services, isOwnProcess ? ProcessStart() : DateTime.Now);
        HostTask.Start(services, Name, reporter.RunAsync);
    }

    private static DateTime ProcessStart()
    {
        using var process = Process.GetCurrentProcess();
        return process.StartTime;
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await foreach (var e in _services.GetRequiredService<ResourceNotificationService>().WatchAsync(stopping).ConfigureAwait(false))
                await HostTask.TryAsync(_services, Name, () => ShowAsync(e)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The application stops.
        }

        await _view.CloseAsync().ConfigureAwait(false);
        if (_outcome.EndsHost && !_outcome.HasFailed) _view.Line("Stopping.");
    }

    private async Task ShowAsync(ResourceEvent e)
    {
        if (ServiceConnections.IsDotnet(e.Resource)) _projects.Show(e.Resource, e.Snapshot);
        if (e.Resource is RocketMQClusterResource cluster) await _clusters.ShowAsync(cluster, e.Snapshot).ConfigureAwait(false);
        if (e.Resource is IRocketMQNode node) await _nodes.ShowAsync(node, e).ConfigureAwait(false);
    }
}
