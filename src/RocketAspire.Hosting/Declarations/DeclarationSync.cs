using System.Collections.Concurrent;
using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Declarations;

/// <summary>
/// Gives each master the declared topics and groups when it starts or gains the lead, and later creates deleted ones.
/// On an existing cluster it only checks them.
/// </summary>
/// <remarks>
/// A pass asks for a few routes. It reads an existing master's large tables only when these have changed, or seldom. A production cluster's
/// tables are large, and the request for a single group is no alternative: RocketMQ 4 lacks it, and Apache's brokers create the group that
/// it names. Health checks only read the results. A master that restarts has none yet, so its topics can't look healthy before they exist,
/// are read back, and have a route on each name server.
/// </remarks>
internal sealed class DeclarationSync(RocketMQClusterResource cluster, ClusterReadiness readiness)
{
    /// <summary>From this number of topics and groups on, a user notices the wait for them.</summary>
    private const int ManyChildren = 100;

    /// <summary>After a refusal, each pass divides the batches by this number.</summary>
    private const int BatchDivisor = 8;

    private static readonly Pace Own = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1), 20);

    /// <summary>An existing cluster may serve production.</summary>
    private static readonly Pace Existing = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), 100);

    /// <summary>How long the tables of a master count while a topic or group has a problem.</summary>
    private static readonly TimeSpan TableAgeWithProblem = TimeSpan.FromSeconds(30);

    // The result for each child on each master. A restarted master is another key.
    private readonly ConcurrentDictionary<(IResource Child, LiveMaster Master), Result> _results = [];
    private readonly Dictionary<LiveMaster, MasterRun> _runs = [];
    private readonly WakeSignal _wake = new(TimeProvider.System);
    private readonly DeclaredRoutes _routes = new();
    private readonly TaskCompletionSource _firstPass = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile UnevenTopics? _uneven;
    private List<string> _told = [];
    private bool _isAnnounced;
    private bool _hasNamedRelease;

    /// <summary>Completes when the first pass has ended, also with a failure.</summary>
    public Task FirstPass => _firstPass.Task;

    /// <summary>From the tables of the last pass; null unless it had those of each master.</summary>
    public UnevenTopics? Uneven => _uneven;

    private bool IsExisting => cluster.Existing is not null;

    private IEnumerable<RocketMQTopicResource> Topics => cluster.Declared.OfType<RocketMQTopicResource>();

    private ILookup<string, RocketMQTopicResource> TopicsByName => field ??= Topics.ToLookup(static topic => topic.TopicName);

    /// <summary>Whether a master has not been asked for the child yet.</summary>
    public bool IsUnchecked(IResource child) => readiness.Masters.Any(master => !_results.ContainsKey((child, master)));

    public HealthCheckResult HealthOf(IResource child)
    {
        var masters = readiness.Masters.ToList();
        if (masters.Count == 0) return HealthCheckResult.Unhealthy("no master takes messages");

        // A consumer can't work without its topics.
        var needed = TopicsOf(child).Prepend(child);
        var problems = needed.SelectMany(one => ProblemsOf(one, masters)).Select(static result => result.Problem).ToList();
        if (problems.Count == 0) return HealthCheckResult.Healthy();
        return HealthCheckResult.Unhealthy(string.Join("; ", problems.Distinct()));
    }

    /// <param name="showAsync">Publishes the health after each pass.</param>
    public async Task RunAsync(OperationContext call, Func<CancellationToken, Task> showAsync)
    {
        readiness.Changed += _wake.Set;
        var pace = IsExisting ? Existing : Own;
        for (string? failure = null; ;)
        {
            try
            {
                await PassAsync(call, pace).ConfigureAwait(false);
                await showAsync(call.Token).ConfigureAwait(false);
                failure = null;
            }
            catch (Exception e) when (!call.Token.IsCancellationRequested && e is not ObjectDisposedException)
            {
                if (failure != e.Message) cluster.Notices.Warn($"{cluster.Name}: a check of topics and groups failed: {e.Message}");
                failure = e.Message;
            }

            _firstPass.TrySetResult();
            var isSound = failure is null && _results.Values.All(static result => result.Problem is null);
            await _wake.WaitAsync(isSound ? pace.Usual : pace.AfterProblem, call.Token).ConfigureAwait(false);
        }
    }

    private static string Title(IResource child) =>
        child is RocketMQTopicResource topic ? "topic " + topic.TopicName : "group " + ((RocketMQConsumerGroupResource)child).GroupName;

    private static bool Has(DeclaredMaster master, IResource child) => child is RocketMQTopicResource topic
        ? master.Tables.Topics.ContainsKey(topic.TopicName)
        : master.Tables.Groups.ContainsKey(((RocketMQConsumerGroupResource)child).GroupName);

    private IEnumerable<IResource> TopicsOf(IResource child) => child is RocketMQConsumerGroupResource group
        ? group.Declaration.Subscriptions.SelectMany(one => TopicsByName[one.Topic])
        : [];

    /// <summary>The results of the masters that must have the child. An existing cluster may keep a topic on some brokers only.</summary>
    private IEnumerable<Result> ProblemsOf(IResource child, List<LiveMaster> masters)
    {
        var holders = masters.FindAll(
            master => IsExisting && TopicsOf(child).Prepend(child).Any(one => _results.GetValueOrDefault((one, master))?.IsHeld == true));
        return (holders.Count > 0 ? holders : masters)
            .Select(master => _results.GetValueOrDefault((child, master)) ?? new($"{Title(child)} is not on {master.Node} yet"))
            .Where(static result => result.Problem is not null);
    }

    private async Task PassAsync(OperationContext call, Pace pace)
    {
        var masters = readiness.Masters.ToList();
        foreach (var gone in _results.Keys.Where(key => !masters.Contains(key.Master))) _results.TryRemove(gone, out _);
        foreach (var gone in _runs.Keys.Except(masters).ToList()) _runs.Remove(gone);
        if (!masters.TrueForAll(_runs.ContainsKey)) _routes.Clear();
        // Each name server of the AppHost must have a route.
        _routes.BeginPass(IsExisting ? [null] : [.. readiness.NameServers], pace.Routes);
        foreach (var master in masters)
        {
            var run = _runs[master] = _runs.GetValueOrDefault(master) ?? new();
            try
            {
                await SyncAsync(call, master, run, pace).ConfigureAwait(false);
            }
            catch (Exception e) when (!call.Token.IsCancellationRequested)
            {
                // What was confirmed stays: the cluster's own health reports a master that doesn't answer.
                foreach (var child in cluster.Declared.Where(one => _results.GetValueOrDefault((one, master)) is not { Problem: null }))
                    _results[(child, master)] = new($"{Title(child)} on {master.Node}: {e.Message}") { IsLasting = IsExisting };
                if (!IsExisting) run.ReadAt = null;
            }
        }

        _uneven = DeclaredFigures.UnevenOf([.. _runs.Values.Select(static run => run.Read)]);
        if (masters.Count == 0) return;
        Tell(masters);
        if (readiness.AwaitsDeclarations && readiness.AreOfAllGroups(masters)) readiness.NoteDeclarations(FirstAwaited(masters));
    }

    /// <summary>What only a user can correct has had its warning, and holds up only the services that wait for it.</summary>
    private string? FirstAwaited(List<LiveMaster> masters) =>
        cluster.Declared.SelectMany(child => ProblemsOf(child, masters)).FirstOrDefault(static result => !result.IsLasting)?.Problem;

    private async Task SyncAsync(OperationContext call, LiveMaster master, MasterRun run, Pace pace)
    {
        var routes = IsExisting ? await RoutesAsync(call, master).ConfigureAwait(false) : [];
        var mustRead = AreTablesOld(run, pace) || !routes.SequenceEqual(run.Routes);
        if (!mustRead) mustRead = await HasChangedAsync(call, run).ConfigureAwait(false);
        if (mustRead)
        {
            // A read that fails counts too, so that an existing master is not asked again in each pass.
            run.ReadAt = Stopwatch.GetTimestamp();
            run.Routes = routes;
            await ReadAndApplyAsync(call, master, run).ConfigureAwait(false);
        }

        if (run.Read is not { } read) return;
        if (!IsExisting) await ReadLateRoutesAsync(call, master, read).ConfigureAwait(false);
        foreach (var child in cluster.Declared) _results[(child, master)] = Check(child, master, run, read);
    }

    private bool AreTablesOld(MasterRun run, Pace pace)
    {
        if (run.ReadAt is not { } readAt) return true;
        var age = Stopwatch.GetElapsedTime(readAt);
        if (run.WasRefused) return age >= pace.AfterProblem;
        var masters = readiness.Masters.ToList();
        var hasProblem = cluster.Declared.Any(child => ProblemsOf(child, masters).Any());
        return age >= (hasProblem ? TableAgeWithProblem : pace.TableAge);
    }

    private async Task ReadAndApplyAsync(OperationContext call, LiveMaster master, MasterRun run)
    {
        var isFirst = run.Read is null;
        await ReadAsync(call, master, run).ConfigureAwait(false);
        if (IsExisting) return;

        var missing = cluster.Declared.Count(child => !Has(run.Read!, child));
        if (isFirst && missing >= ManyChildren)
            cluster.Notices.Say($"{cluster.Name}: creating {missing} topics and groups on {master.Node}");
        var hasSent = await ApplyAsync(call, run).ConfigureAwait(false);
        if (hasSent) await ReadAsync(call, master, run).ConfigureAwait(false);
    }

    /// <summary>A client would soon create a deleted topic or group again, without the declared settings.</summary>
    private async Task<bool> HasChangedAsync(OperationContext call, MasterRun run)
    {
        if (IsExisting || run.Read is not { } before) return false;
        var now = await DeclaredMaster.ReadAsync(call, before.Broker, before.Abilities).ConfigureAwait(false);
        return cluster.Declared.Exists(child => Has(before, child) != Has(now, child)) || !ConfigsOf(before).SequenceEqual(ConfigsOf(now));
    }

    private IEnumerable<TopicConfig> ConfigsOf(DeclaredMaster master) =>
        Topics.Select(topic => master.Tables.Topics.GetValueOrDefault(topic.TopicName)).OfType<TopicConfig>();

    private Task ReadLateRoutesAsync(OperationContext call, LiveMaster master, DeclaredMaster read)
    {
        var late = ConfigsOf(read).Where(topic => !_routes.Show(topic, master.Group)).Select(static topic => topic.TopicName).ToList();
        late.ForEach(_routes.Forget);
        return _routes.ReadAsync(call, late);
    }

    private async Task ReadAsync(OperationContext call, LiveMaster master, MasterRun run)
    {
        var broker = new BrokerEndpoint("", master.Group, 0, master.Address);
        // The broker of an existing cluster may have restarted with the settings that it lacked.
        var reading = run.Read is { Abilities.WhyNoLiteTopics: null } known
            ? DeclaredMaster.ReadAsync(call, broker, known.Abilities)
            : DeclaredMaster.ReadAsync(call, broker, Topics.Select(static topic => topic.Declaration));
        var isFirst = run.Read is null;
        var read = await reading.ConfigureAwait(false);
        run.Read = read;
        if (!isFirst || _hasNamedRelease || cluster.Topology?.Abilities.StoresKinds != true) return;
        // The plan takes an image of an unknown release for a recent one, so its proxy checks kinds.
        if (Topics.Select(topic => read.Abilities.WhyWithoutKind(topic.Declaration)).OfType<string>().FirstOrDefault() is not { } why)
            return;
        _hasNamedRelease = true;
        cluster.Notices.Warn($"{cluster.Name}: {why}. The AppHost arranges that when the tag of the image names the release");
    }

    /// <summary>An administrator's change stays until the master's next start.</summary>
    /// <returns>Whether it has sent a change.</returns>
    private async Task<bool> ApplyAsync(OperationContext call, MasterRun run)
    {
        var (master, hasSent) = (run.Read!, false);
        var due = cluster.Declared.Where(child => !run.Applied.Contains(child) || !Has(master, child)).ToArray();
        // The batches shrink down to single children, so that one that the broker refuses doesn't hold back the others.
        run.BatchSize = Math.Max(1, run.WasRefused ? run.BatchSize / BatchDivisor : due.Length);
        // A master that returns empty starts from the settings of the others, as with `rocketmq apply`.
        List<DeclaredMaster> models = run.Applied.Count > 0 ? [master] : [.. _runs.Values.Select(one => one.Read).OfType<DeclaredMaster>()];
        run.Failures.Clear();
        foreach (var batch in due.Chunk(run.BatchSize))
        {
            var changes = new DeclarationChanges(call, models);
            foreach (var child in batch)
            {
                var problem = child is RocketMQTopicResource topic
                    ? changes.Add(topic.Declaration, master).Problem
                    : changes.Add(((RocketMQConsumerGroupResource)child).Declaration, master).Problem;
                if (problem is not null) run.Failures[child] = new(problem.Message) { IsLasting = true };
            }

            try
            {
                hasSent |= !changes.IsEmpty;
                await changes.ApplyAsync().ConfigureAwait(false);
                run.Applied.UnionWith(batch.Except(run.Failures.Keys));
            }
            catch (RocketMQPartialChangeException e) when (e.Failed[0].Reason is RocketMQResponseException or OperationException)
            {
                foreach (var child in batch) run.Failures.TryAdd(child, new(e.Failed[0].Reason.Message));
            }
        }

        return hasSent;
    }

    private Result Check(IResource child, LiveMaster master, MasterRun run, DeclaredMaster read)
    {
        var (topic, isHeld) = (child as RocketMQTopicResource, Has(read, child));
        if (topic is not null && read.IsDrained) return new(null) { IsHeld = isHeld };
        var whyNot = topic is null
            ? read.Abilities.WhyNot(((RocketMQConsumerGroupResource)child).Declaration)
            : read.Abilities.WhyNot(topic.Declaration);
        if (whyNot is not null) return new(whyNot) { IsHeld = isHeld, IsLasting = true };
        if (run.Failures.TryGetValue(child, out var failure))
            return failure with { Problem = $"{Title(child)} on {master.Node}: {failure.Problem}" };
        var problem = isHeld ? ProblemOfHeld(topic, master, read) : ProblemOfMissing(master);
        return new(problem is null ? null : $"{Title(child)} {problem}") { IsHeld = isHeld, IsLasting = IsExisting };
    }

    private string ProblemOfMissing(LiveMaster master) =>
        IsExisting ? $"is missing on {master.Node}, and the AppHost creates nothing there" : $"is missing on {master.Node}";

    /// <param name="topic">Null for a group, which only has to exist.</param>
    private string? ProblemOfHeld(RocketMQTopicResource? topic, LiveMaster master, DeclaredMaster read)
    {
        if (topic is null) return null;
        var config = read.Tables.Topics[topic.TopicName];
        if (!IsExisting) return _routes.Show(config, master.Group) ? null : $"has no route to {master.Node} yet";

        var hasProxy = cluster.Existing?.Proxy is not null && read.Abilities.StoresKinds;
        var difference = topic.Declaration.DifferenceOf(config, hasProxy);
        return difference is null ? null : $"{difference} on {master.Node}";
    }

    private async Task<List<int?>> RoutesAsync(OperationContext call, LiveMaster master)
    {
        await _routes.ReadAsync(call, Topics.Select(static topic => topic.TopicName)).ConfigureAwait(false);
        return [.. Topics.SelectMany(topic => _routes.WriteQueues(topic.TopicName, master.Group))];
    }

    /// <summary>Names each problem that no further pass removes, once, because services wait for its topic or group.</summary>
    private void Tell(List<LiveMaster> masters)
    {
        var problems = cluster.Declared.Select(child => (child.Name, Results: ProblemsOf(child, masters).ToList())).ToList();
        List<string> lines =
        [
            .. from child in problems
               let lasting = child.Results.Where(static one => one.IsLasting).Select(static one => one.Problem).Distinct().ToList()
               where lasting.Count > 0
               select $"{child.Name} is not ready, so services that wait for it don't start: {string.Join("; ", lasting)}. "
                   + "Change the declaration or the cluster",
        ];
        foreach (var line in lines.Except(_told)) cluster.Notices.Warn(line);
        var isReady = IsExisting && readiness.IsReady && problems.TrueForAll(static child => child.Results.Count == 0);
        if (isReady && !_isAnnounced)
            cluster.Notices.Say($"{cluster.Name} is ready: the existing cluster has the declared topics and groups");
        (_told, _isAnnounced) = (lines, isReady || (_isAnnounced && lines.Count == 0));
    }

    /// <param name="AfterProblem">The pause between passes while a child has a problem.</param>
    /// <param name="TableAge">How long the tables of a master count while nothing is wrong and no route changes.</param>
    /// <param name="Routes">How many known routes a pass reads again.</param>
    private sealed record Pace(TimeSpan AfterProblem, TimeSpan Usual, TimeSpan TableAge, int Routes);

    /// <param name="Problem">Null: the child is in place.</param>
    private sealed record Result(string? Problem)
    {
        public bool IsHeld { get; init; }

        /// <summary>Whether only a user can remove the problem.</summary>
        public bool IsLasting { get; init; }
    }

    /// <summary>What is known of one master since its start or its election.</summary>
    private sealed class MasterRun
    {
        public DeclaredMaster? Read { get; set; }

        /// <summary>Null: the next pass reads the tables.</summary>
        public long? ReadAt { get; set; }

        /// <summary>The write queues in the routes to an existing master when its tables were read.</summary>
        public List<int?> Routes { get; set; } = [];

        public int BatchSize { get; set; }

        public HashSet<IResource> Applied { get; } = [];

        /// <summary>The children that the last changes didn't bring into place.</summary>
        public Dictionary<IResource, Result> Failures { get; } = [];

        /// <summary>Whether the master has refused a change that a later pass may still make.</summary>
        public bool WasRefused => Failures.Values.Any(static one => !one.IsLasting);
    }
}
