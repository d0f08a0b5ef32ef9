using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Popping;
using RocketAspire.Testing.Hosts;
using RocketAspire.Testing.Injection;
using RocketAspire.Testing.Views;

namespace RocketAspire.Testing.Chaos;

/// <summary>Keeps a number of instances of one service running, as an orchestrator does.</summary>
/// <param name="prefix">Begins the name of each instance.</param>
internal sealed class ServiceInstances(
    string name, string prefix, ServiceDefinition definition, RocketMQTestServer server, SubscribedTopics topics,
    RocketMQChaosOptions options)
{
    private readonly ConcurrentDictionary<string, MessageCause> _requests = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly List<ServiceInstance> _all = [];
    private readonly List<Task> _replacements = [];
    private bool _hasEnded;
    private int _turn;
    private int _connections;

    public string Name => name;

    /// <summary>The cause of all that happens outside of handlers and calls; null before the test's first send or call.</summary>
    public MessageCause? Background { get; private set; }

    /// <summary>Also those that have crashed.</summary>
    public List<ServiceInstance> All
    {
        get
        {
            lock (_gate) return [.. _all];
        }
    }

    public List<ServiceInstance> Running => All.FindAll(static instance => !instance.IsStopped);

    /// <summary>Completes when each crashed instance is replaced, and fails when a new one can't start.</summary>
    public Task Replacements
    {
        get
        {
            lock (_gate) return Task.WhenAll(_replacements);
        }
    }

    public Task AddAsync()
    {
        ServiceInstance instance;
        lock (_gate)
        {
            if (_hasEnded) return Task.CompletedTask;
            _all.Add(instance = new ServiceInstance($"{prefix}instance {_all.Count + 1}", this, definition, server, topics));
        }

        return instance.StartAsync(options);
    }

    public void BeginWork()
    {
        lock (_gate) Background ??= MessageCause.Of(server.Cluster.Faults.Plan.Ledger.AddCall($"~{name}", "background work", name));
    }

    /// <summary>Returns the value of the header by which an instance finds the cause of a request.</summary>
    public string Register(MessageCause request)
    {
        var key = Guid.NewGuid().ToString("N");
        _requests[key] = request;
        return key;
    }

    public MessageCause? CauseOf(string? header) => header is null ? null : _requests.GetValueOrDefault(header);

    /// <summary>Null when each instance has its consumers, and these have their final queues.</summary>
    /// <param name="consumers">How many consumers an instance has at least.</param>
    public async Task<string?> WhyUnreadyAsync(int consumers)
    {
        foreach (var instance in Running)
        {
            if (instance.Sessions.Count < Math.Max(consumers, instance.ExpectedConsumers))
                return $"a consumer of {instance.Name} hasn't started";
            foreach (var session in instance.Sessions)
            {
                if (await WhyUnassignedAsync(session, server.View).ConfigureAwait(false) is { } why)
                    return $"in {instance.Name}, the consumer of group {session.Settings.Group} {why}";
            }
        }

        return null;
    }

    /// <summary>False: the instance has crashed, or none runs.</summary>
    public Task<bool> CallAsync(Func<ServiceInstance, Task> call) => Running is { Count: > 0 } running
        ? running[(Interlocked.Increment(ref _turn) - 1) % running.Count].CallAsync(call)
        : Task.FromResult(false);

    /// <summary>Returns the instance for a connection of another service; null when none runs.</summary>
    public ServiceInstance? NextStarted()
    {
        var started = All.FindAll(static instance => instance.CanCrash);
        var turn = Interlocked.Increment(ref _connections) - 1;
        return started.Count == 0 ? null : started[turn % started.Count];
    }

    /// <summary>Null when the service's outboxes are empty.</summary>
    public async Task<string?> DescribeOutboxesAsync(CancellationToken cancellationToken)
    {
        foreach (var describe in Running.Find(static instance => instance.IsStarted)?.Outboxes ?? [])
        {
            try
            {
                if (await describe(cancellationToken).ConfigureAwait(false) is { } backlog) return $"in {name}, {backlog}";
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                return $"an outbox of {name} can't be read: {e.Message}";
            }
        }

        return null;
    }

    public async Task StopAsync()
    {
        lock (_gate) _hasEnded = true;
        await Replacements.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(All.Select(static instance => instance.StopAsync())).ConfigureAwait(false);
        await Replacements.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <param name="ended">Completes when the crashed instance has ended.</param>
    public void Replace(ServiceInstance crashed, Task ended)
    {
        lock (_gate)
        {
            _replacements.Add(Task.Run(
                async () =>
                {
                    await ended.ConfigureAwait(false);
                    // The locks of ordered queues outlast a crash by a minute, in which its handlers would have ended.
                    while (crashed.Calls > 0 && !Volatile.Read(ref _hasEnded))
                        await Task.Delay(2, options.CancellationToken).ConfigureAwait(false);
                    foreach (var (_, node) in server.View.Topics.Serving())
                        foreach (var session in crashed.Sessions) node.Pending.ExpireLocks(session.Client.ClientId);
                    await AddAsync().ConfigureAwait(false);
                },
                CancellationToken.None));
        }
    }

    private static async Task<string?> WhyUnassignedAsync(GroupSession member, ServerView view)
    {
        if (member.Refusal is { } refusal) return $"is refused: {refusal.Explanation}";
        if (member is PopSession popping)
        {
            return popping.Subscriptions.Select(static one => one.Topic).Where(view.Topics.Exists)
                .FirstOrDefault(topic => !popping.Sources.All.Any(source => source.Topic == topic && source.IsStarted)) is { } unread
                ? $"doesn't read topic {unread} yet"
                : null;
        }

        if (member is not ConsumerSession { Settings.Rebalance: { } rebalance } session) return null;
        var (id, members) = (session.Client.ClientId, view.Groups.Members(session.Settings.Group));
        if (!members.Contains(id))
            return "hasn't joined at a broker. It needs the run's connection string, not a proxy's, and a topic that exists";
        members.Sort(StringComparer.Ordinal);
        foreach (var topic in session.Subscriptions.Select(static one => one.Topic).Where(view.Topics.Exists))
        {
            var all = (await session.Client.Routes.GetAsync(topic, CancellationToken.None).ConfigureAwait(false))?.Readable ?? [];
            var wanted = rebalance.Model == MessageModel.Broadcasting ? all : rebalance.Strategy.Allocate(id, all, members);
            var own = session.Queues.All.Where(queue => queue.Queue.Topic == topic).ToList();
            if (!own.Select(static queue => queue.Queue).ToHashSet().SetEquals(wanted)) return $"waits for its queues of topic {topic}";
            if (own.Exists(static queue => !queue.Started.IsCompleted)) return $"doesn't read topic {topic} yet";
        }

        return null;
    }
}
