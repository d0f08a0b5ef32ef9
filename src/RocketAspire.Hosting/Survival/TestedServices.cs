using System.Collections.Concurrent;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Survival;

/// <summary>The programs that use a cluster, with all their replicas. It freezes, crashes and starts them.</summary>
internal sealed class TestedServices : IAsyncDisposable
{
    /// <summary>A service may wait for a database, whose image has to be pulled first.</summary>
    private static readonly TimeSpan ShortestStartLimit = TimeSpan.FromMinutes(4);

    /// <summary>Aspire may report the end of the earlier run for so long after a start.</summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(5);

    private readonly SurvivalScope _scope;
    private readonly ResourceNotificationService _notifications;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _watch;

    // By resource id, because each replica has its own state.
    private readonly ConcurrentDictionary<string, IResource> _replicas = new(StringComparer.Ordinal);
    private readonly Dictionary<string, WaitLimit> _starts = new(StringComparer.Ordinal);
    private readonly HashSet<string> _idle = new(StringComparer.Ordinal);
    private readonly HashSet<string> _crashed = new(StringComparer.Ordinal);
    private List<ServiceSignals> _paused = [];
    private WaitLimit? _restart;

    public TestedServices(SurvivalScope scope)
    {
        _scope = scope;
        _notifications = scope.Host.GetRequiredService<ResourceNotificationService>();
        var cluster = scope.Cluster.Resource;
        All = [.. scope.Host.GetRequiredService<DistributedApplicationModel>().Resources.Where(one => Uses(one, cluster))];
        if (All.Count == 0)
            throw new InvalidOperationException($"no service uses {cluster.Name}; connect yours to it in the AppHost with WithReference");
        var names = All.ConvertAll(static service => service.Name);
        if (scope.Options.SparedServices.Except(names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"SparedServices names '{unknown}', but the services of {cluster.Name} are {Names.List(names)}");
        _watch = WatchAsync();
    }

    public List<IResource> All { get; }

    public IEnumerable<IResource> Running => Replicas.Where(IsRunning).Select(static replica => replica.Resource).Distinct();

    public bool HasEnded => Replicas.Exists(static replica => replica.Snapshot.HasEnded);

    /// <summary>Whether a service that ends is started again, as by an orchestrator. Otherwise one that succeeds is a job.</summary>
    public bool AreRestarted { get; set; }

    /// <summary>Whether a crashed service was started so recently that it may not work yet.</summary>
    public bool MayBeStarting => _restart?.HasPassed() == false;

    private List<ResourceEvent> Replicas => [.. _replicas.Keys.Except(_idle).Select(StateOf).OfType<ResourceEvent>()];

    public bool IsSpared(IResource service) => _scope.Options.SparedServices.Contains(service.Name, StringComparer.OrdinalIgnoreCase);

    /// <exception cref="InvalidOperationException">A service has failed before the first fault.</exception>
    public Task UntilRunningAsync(CancellationToken token) =>
        _scope.UntilAsync("the services to run", _scope.AtLeast(ShortestStartLimit), () => WhyNotRunningAsync(token), token);

    public async Task PauseAsync()
    {
        _paused = [.. Replicas.Where(IsRunning).Select(SignalsOf)];
        await Task.WhenAll(_paused.Select(static service => service.PauseAsync())).ConfigureAwait(false);
    }

    public async Task ResumeAsync()
    {
        var paused = _paused;
        _paused = [];
        await Task.WhenAll(paused.Select(static service => service.ResumeAsync())).ConfigureAwait(false);
    }

    /// <summary>Whether another program of the AppHost may call this one.</summary>
    public bool IsReferenced(IResource service) => ApplicationReport.ProgramsOf(_scope.Host).Except([service])
        .SelectMany(static program => program.Annotations.OfType<ResourceRelationshipAnnotation>())
        .Any(relation => relation.Resource == service && relation.Type == "Reference");

    public IEnumerable<(int Id, IResource Service)> Processes() =>
        Aim(static _ => true).SelectMany(static replica => replica.Processes(), static (replica, id) => (id, replica.Service));

    /// <summary>Finds the running replicas of these services and their processes, so that <see cref="KillAsync"/> is quick.</summary>
    public List<ServiceSignals> Aim(Func<IResource, bool> isVictim)
    {
        List<ServiceSignals> victims = [.. Replicas.Where(replica => IsRunning(replica) && isVictim(replica.Resource)).Select(SignalsOf)];
        victims.ForEach(static victim => victim.Processes());
        return victims;
    }

    public Task KillAsync(List<ServiceSignals> victims)
    {
        _crashed.UnionWith(victims.Select(static victim => victim.ReplicaId));
        return Task.WhenAll(victims.Select(static victim => victim.KillAsync()));
    }

    /// <summary>Returns when Aspire has seen their end.</summary>
    public Task UntilEndedAsync(List<ServiceSignals> victims) =>
        _scope.UntilAsync("the services to crash", _scope.Cluster.WaitTimeout, () =>
        {
            var alive = victims.Find(victim => StateOf(victim.ReplicaId)?.Snapshot.HasEnded == false);
            return Task.FromResult(alive is null ? null : $"{alive.Service.Name} still runs");
        }, _scope.Stopping);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private static bool IsRunning(ResourceEvent replica) => replica.Snapshot.IsRunning;

    /// <summary>A service refers to the cluster, a topic, a group or the proxy. A container that only waits may be a database.</summary>
    private static bool Uses(IResource resource, RocketMQClusterResource cluster)
    {
        var relations = resource.Annotations.OfType<ResourceRelationshipAnnotation>()
            .Where(relation => resource is not ContainerResource || relation.Type == "Reference");
        return ApplicationReport.IsProgram(resource) && relations.Any(relation => IsOfCluster(relation.Resource));

        bool IsOfCluster(IResource target) => target == cluster || cluster.Declared.Contains(target) || target == cluster.Proxy?.Resource;
    }

    private async Task WatchAsync()
    {
        await foreach (var e in _notifications.WatchAsync(_end.Token).ConfigureAwait(false))
        {
            if (All.Contains(e.Resource)) _replicas[e.ResourceId] = e.Resource;
        }
    }

    private ResourceEvent? StateOf(string id) => _notifications.TryGetCurrentState(id, out var current) ? current : null;

    private ServiceSignals SignalsOf(ResourceEvent replica) => new(replica, _scope.Host.GetRequiredService<IConfiguration>());

    private async Task<string?> WhyNotRunningAsync(CancellationToken token)
    {
        if (All.Except(_replicas.Values).FirstOrDefault() is { } unknown) return $"Aspire reports nothing about {unknown.Name}";
        if (!AreRestarted) SetIdleAside();
        var replicas = Replicas;
        var down = replicas.FindAll(static replica => !IsRunning(replica));
        foreach (var replica in down.Where(static replica => replica.Snapshot.HasEnded))
        {
            // Aspire fails the start of a service that waits for one which has ended.
            var awaited = replica.Resource.Annotations.OfType<WaitAnnotation>().Select(static wait => wait.Resource);
            if (!awaited.Intersect(down.Select(static one => one.Resource)).Any()) await StartAsync(replica, token).ConfigureAwait(false);
        }

        return down.Count == 0 ? null : $"{down[0].Resource.Name} is {down[0].Snapshot.State?.Text ?? "not started"}";
    }

    /// <summary>A finished job and a service that waits for a manual start take no part.</summary>
    private void SetIdleAside()
    {
        foreach (var replica in Replicas)
        {
            var shown = replica.Snapshot;
            var waitsForUser = shown.State?.Text == KnownResourceStates.NotStarted
                && replica.Resource.HasAnnotationOfType<ExplicitStartupAnnotation>();
            if (!waitsForUser && !shown.HasEnded) continue;
            if (!waitsForUser && shown.ExitCode != 0)
                throw new InvalidOperationException($"{replica.Resource.Name} doesn't run: it is {shown.State?.Text}");
            _idle.Add(replica.ResourceId);
            _scope.Note($"{replica.Resource.Name} takes no part, because it is {shown.State?.Text}.");
        }
    }

    private async Task StartAsync(ResourceEvent replica, CancellationToken token)
    {
        var (id, name) = (replica.ResourceId, replica.Resource.Name);
        if (_starts.TryGetValue(id, out var grace) && !grace.HasPassed()) return;
        var wasCrashed = _crashed.Remove(id);
        if (!wasCrashed) _scope.Note($"{name} ended by itself after a fault, and the test started it again.");
        var start = _scope.Cluster.Commands.ExecuteCommandAsync(id, KnownResourceCommands.StartCommand, _scope.Stopping);
        var result = await start.WaitAsync(_scope.AtLeast(ShortestStartLimit), token).ConfigureAwait(false);
        if (wasCrashed) _restart = _scope.Begin(SurvivalScope.TimeToJoin);
        _starts[id] = new(StartGrace, static () => false);
        if (!result.Success) throw new InvalidOperationException($"{name} can't start: {result.Message}");
    }
}
