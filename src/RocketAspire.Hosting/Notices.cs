using System.Collections.Concurrent;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting;

/// <summary>
/// Tells the user about one cluster: in the terminal, in the cluster's log, and a problem also as a notification in the dashboard.
/// </summary>
internal sealed class Notices
{
    private const int MostEvents = 30;

    private readonly Lock _gate = new();

    // What was said before the application had its services.
    private readonly List<Action> _waiting = [];
    private readonly Dictionary<string, CancellationTokenSource> _outages = [];
    private readonly ConcurrentQueue<string> _timeline = [];
    private (RocketMQClusterResource Cluster, IServiceProvider Services)? _host;
    private string _owner = "";

    /// <summary>The last lines of <see cref="SayInTimeline"/>, for the report of a failed test.</summary>
    public IEnumerable<string> Timeline => _timeline;

    public void Start(RocketMQClusterResource cluster, IServiceProvider services)
    {
        if (services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<RocketMQClusterResource>().Count() > 1)
            _owner = cluster.Name + " ";
        lock (_gate) _host = (cluster, services);
        foreach (var show in _waiting) show();
    }

    public void Say(string line) => Show(line, LogLevel.Information, default);

    public void SayInTimeline(string line)
    {
        _timeline.Enqueue(line);
        if (_timeline.Count > MostEvents) _timeline.TryDequeue(out _);
        Say(line);
    }

    public void Warn(string line) => Show(line, LogLevel.Warning, default);

    /// <summary>For a line about proxy or console. In an AppHost with several clusters, it begins with the cluster's name.</summary>
    public void SayOfPart(string line) => Say(_owner + line);

    /// <inheritdoc cref="SayOfPart"/>
    public void WarnOfPart(string line) => Warn(_owner + line);

    /// <summary>The notification replaces the previous one about this resource, and stays until <see cref="EndOutage"/>.</summary>
    public void Outage(IResource resource, string line)
    {
        CancellationTokenSource next = new();
        lock (_gate)
        {
            _outages.GetValueOrDefault(resource.Name)?.Cancel();
            _outages[resource.Name] = next;
        }

        Show(line, LogLevel.Error, next.Token);
    }

    public void EndOutage()
    {
        lock (_gate)
        {
            foreach (var outage in _outages.Values) outage.Cancel();
            _outages.Clear();
        }
    }

    private void Show(string line, LogLevel level, CancellationToken until)
    {
        Terminal.Out.WriteLine(line);
        lock (_gate)
        {
            if (_host is null) _waiting.Add(() => ShowInDashboard(line, level, until));
            else ShowInDashboard(line, level, until);
        }
    }

    private void ShowInDashboard(string line, LogLevel level, CancellationToken until)
    {
        var (cluster, services) = _host!.Value;
        Log.NodeLine(services.GetRequiredService<ResourceLoggerService>().GetLogger(cluster), level, line);
        // A notification would interrupt publishing with a question.
        if (level == LogLevel.Information || !services.GetRequiredService<DistributedApplicationExecutionContext>().IsRunMode) return;
        if (services.GetService<IInteractionService>() is not { IsAvailable: true } dashboard) return;
        var options = new NotificationInteractionOptions { Intent = level == LogLevel.Error ? MessageIntent.Error : MessageIntent.Warning };
        HostTask.Start(services, "a notification", async stopping =>
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, until);
            await ((Task)dashboard.PromptNotificationAsync(cluster.Name, line, options, either.Token))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        });
    }
}
