using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Telemetry;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Operations.Timelines;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Says in the terminal and in the dashboard when a node was lost, which one leads, and how long none did.</summary>
internal sealed class ClusterTimeline(RocketMQClusterResource cluster, IServiceProvider services)
{
    private readonly ClusterReadiness _readiness = ClusterReadiness.Of(cluster);
    private readonly Dictionary<string, GroupTimeline> _groups = [];
    private readonly FailoverRecord _record = new();
    private bool _isStopped;

    /// <summary>Names the leaders at once, and then follows each change.</summary>
    public async Task StartAsync()
    {
        var loop = new PassLoop(services, "the time line", LookAsync);
        await loop.PassAsync(CancellationToken.None).ConfigureAwait(false);
        loop.Start(cluster);
        if (!DashboardEndpoint.Exists(services)) return;
        HostTask.Start(services, "the export of telemetry", token => FailoverExporter.RunAsync(cluster.Name, _record, services, token));
    }

    private Task LookAsync()
    {
        if (services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested) return Task.CompletedTask;
        _record.Brokers = [.. cluster.Nodes.Select(Sample).OfType<BrokerSample>()];
        // The nodes of a cluster that the user stops aren't lost. The time line begins anew when the cluster is ready again.
        if (!IsRunning()) _isStopped = true;
        else if (_readiness.IsReady) _isStopped = false;
        if (_isStopped)
        {
            _groups.Clear();
            return Task.CompletedTask;
        }

        foreach (var nodes in cluster.Nodes.GroupBy(static node => node.Broker?.BrokerName ?? ""))
        {
            if (!_groups.TryGetValue(nodes.Key, out var timeline)) _groups[nodes.Key] = timeline = new(nodes.Key);
            var elects = nodes.First().Broker?.HasElectedMaster == true;
            var isAtStart = !timeline.HasSeenLeader;
            foreach (var entry in timeline.Look(DateTimeOffset.Now, elects, [.. nodes.Select(See)]))
            {
                var time = entry.At.ToString("HH:mm:ss", CultureInfo.InvariantCulture);
                var line = (entry.Corrects is null ? "" : "correction: ") + entry.Describe(time, static text => text);
                cluster.Notices.SayInTimeline(line);
                _record.Add(entry, line, isAtStart);
            }
        }

        return Task.CompletedTask;
    }

    private bool IsRunning() =>
        services.GetRequiredService<ResourceNotificationService>().TryGetCurrentState(cluster.Name, out var current)
        && current.Snapshot.IsRunning;

    private static BrokerSample? Sample(IRocketMQNode node)
    {
        if (node.Broker is not { } broker) return null;
        var state = node.State;
        return new(broker.BrokerName, node.Name, state.TakesMessages(node.Broker), state.Probe.Answers ? state.Lag?.Bytes : null);
    }

    private static SeenNode See(IRocketMQNode node)
    {
        var state = node.State;
        return new(node.Name, state.Probe.Answers, state.TakesMessages(node.Broker), state.Probe.Takeover?.AsOfNow);
    }
}
