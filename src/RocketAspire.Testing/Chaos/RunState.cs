using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Testing.Hosts;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

internal sealed class RunState : IAsyncDisposable
{
    // A consumer that the first run had at its end may start only on demand.
    private static readonly TimeSpan LateConsumerTime = TimeSpan.FromSeconds(2);

    private readonly ConcurrentQueue<ServiceInstances> _services = new();
    private readonly ConcurrentStack<Func<Task>> _cleanups = new();
    private readonly UniqueKeyGenerator _ids = new(TimeProvider.System);
    private readonly MessageCause _test = new("");
    private readonly AsyncLocal<bool> _asksForIdle = new();
    private readonly Settling _settling;
    private readonly SubscribedTopics _topics;
    private volatile bool _isSettled;
    private int _compared;
    private int _settles;

    public RunState(RocketMQTestServer server, RocketMQChaosOptions options, ReferenceRun reference, RunPlan plan)
    {
        (Server, Options, Reference, Seed) = (server, options, reference, plan.Seed);
        _topics = new SubscribedTopics(server);
        _settling = new Settling(server, _services, options.QuietTime);
        Repetition = new Repetition(_settling, options, hasFaults: plan.Seed is not null, plan.Suspect);
        Addresses = new ServiceAddresses(_services);
        OutboxSettings = OutboxTimers.For(plan.Faults.Exists(static fault => fault.Kind.CrashesInstance()));
    }

    public RocketMQTestServer Server { get; }

    public RocketMQChaosOptions Options { get; }

    public ReferenceRun Reference { get; }

    public int? Seed { get; }

    public Repetition Repetition { get; }

    public ServiceAddresses Addresses { get; }

    public Dictionary<string, string?> OutboxSettings { get; }

    /// <summary>The caller is the test's <c>isIdle</c>. Its calls only read, or the run would never be quiet.</summary>
    public bool AsksForIdle => _asksForIdle.Value;

    private MessageLedger Ledger => Server.Cluster.Faults.Plan.Ledger;

    public async Task<ServiceInstances> StartServiceAsync(string? name, int instances, ServiceDefinition definition)
    {
        int number;
        ServiceInstances service;
        lock (_services)
        {
            if (_services.Any(other => other.Name == name))
                throw new ArgumentException($"The run already has a service {name}. Give each service a name of its own.", nameof(name));
            number = _services.Count;
            var shown = name ?? $"service {number + 1}";
            _services.Enqueue(service = new(shown, name is null && number == 0 ? "" : $"{shown}, ", definition, Server, _topics, Options));
        }

        _isSettled = false;
        // The first instance may create the database.
        await service.AddAsync().ConfigureAwait(false);
        await Task.WhenAll(Enumerable.Range(1, instances - 1).Select(_ => service.AddAsync())).ConfigureAwait(false);
        var (known, began) = (Reference.Consumers.ElementAtOrDefault(number), Stopwatch.GetTimestamp());
        await Server.View.Waiter.UntilAsync(
            $"{name ?? "the service"} to start",
            async _ =>
            {
                await _settling.ThrowIfBrokenAsync().ConfigureAwait(false);
                return await service.WhyUnreadyAsync(Stopwatch.GetElapsedTime(began) < LateConsumerTime ? known : 0).ConfigureAwait(false);
            },
            _settling.Explain, Options.Timeout, Options.CancellationToken).ConfigureAwait(false);
        _settling.NoteSubscriptions();
        return service;
    }

    public void OnCleanup(Func<Task> cleanup) => _cleanups.Push(cleanup);

    public Task SendAsync(RocketMQMessage message)
    {
        var (topic, name) = (Server.FullName(message.Topic), _test.NextName(TrackedMessage.TypeOf(message.Topic, message.Tag)));
        _settling.Inputs[topic] = true;
        BeginWork();
        return Repetition.SendAsync($"a send to topic {message.Topic}", async () =>
        {
            var attempt = message with { MessageId = message.MessageId ?? _ids.Next() };
            Ledger.Announce(topic, attempt.MessageId, attempt, name);
            await Server.SendAsync(attempt, Options.CancellationToken).ConfigureAwait(false);
            return true;
        });
    }

    /// <summary>Each type of call is counted on its own, so a test may poll for a result any number of times.</summary>
    /// <param name="isRead">The run stays settled.</param>
    public TrackedMessage BeginCall(ServiceInstances service, string type, string line, bool isRead)
    {
        if (!isRead) BeginWork();
        return Ledger.AddCall(_test.NextName($"{service.Name}>{type}"), type, line);
    }

    public void Note(TrackedMessage call, string what) => Ledger.Note(call, what);

    public async Task SettleAsync(Func<Task<bool>>? isIdle)
    {
        var isLast = ++_settles >= Reference.Settles;
        _asksForIdle.Value = true;
        await Server.View.Waiter.UntilAsync(
            "the run to settle", token => _settling.LookAsync(isIdle, isLast, token), _settling.Explain, Options.Timeout,
            Options.CancellationToken).ConfigureAwait(false);
        _isSettled = true;
    }

    public void Compare<T>(T value, string name)
    {
        if (!_isSettled)
            throw new InvalidOperationException("Call SettleAsync before SameAsWithoutFaults, or the value depends on timing.");
        var json = ValueComparison.ToJson(value, name);
        if (Seed is null) Reference.Values.Add(json);
        else if (_compared >= Reference.Values.Count) throw new RocketMQChaosException($"The run without faults didn't compare {name}.");
        else if (ValueComparison.Difference(Reference.Values[_compared], json) is { } difference)
            throw new RocketMQChaosException($"{name} differs from the run without faults: {difference}");
        _compared++;
    }

    /// <summary>Called after the test has returned.</summary>
    /// <param name="faults">How many faults have fired.</param>
    public void Complete(int faults)
    {
        Addresses.ThrowIfUnserved();
        if (!_isSettled)
            throw new InvalidOperationException("Call SettleAsync after the last send, or the test ends before its faults do.");
        if (_compared < Reference.Values.Count)
            throw new RocketMQChaosException($"The run compared {_compared} values, and the run without faults {Reference.Values.Count}.");
        if (Seed is null) Record();
        else if (!Options.AllowDeadLetters) DeadLetterCheck.ThrowIfNew(Server, Reference, faults);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_services.Select(static service => service.StopAsync())).ConfigureAwait(false);
        await Addresses.DisposeAsync().ConfigureAwait(false);
        List<Exception> failures = [];
        while (_cleanups.TryPop(out var cleanup))
        {
            try
            {
                await cleanup().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                failures.Add(e);
            }
        }

        await Server.DisposeAsync().ConfigureAwait(false);
        if (failures.Count > 0) throw new AggregateException("The cleanup of a run has failed.", failures);
    }

    private void BeginWork()
    {
        _isSettled = false;
        _settling.NoteSubscriptions();
        foreach (var service in _services) service.BeginWork();
    }

    private void Record()
    {
        Reference.Settles = _settles;
        Reference.Consumers.AddRange(_services.Select(static service => service.All.Min(static instance => instance.Sessions.Count)));
        Reference.Messages.AddRange(Ledger.All().OrderBy(static message => message.Name, StringComparer.Ordinal));
        HeaderTypes.Assign(Reference.Messages, Options.TypeProperty);
        Reference.ServiceNames.AddRange(_services.Select(static service => service.Name));
        Reference.DeadLetters.AddRange(DeadLetterCheck.Read(Server));
        foreach (var service in _services)
        {
            foreach (var session in service.All.SelectMany(static instance => instance.Sessions))
            {
                Reference.Services[session.Settings.Group] = service.Name;
                if (session.Order.IsOrdered) Reference.Ordered.Add(session.Settings.Group);
                if (session.Order.IsOrdered || session is ConsumerSession { Settings.Rebalance.Model: MessageModel.Broadcasting })
                    Reference.Exclusive.Add(session.Settings.Group);
            }
        }

        foreach (var group in Server.View.Groups.Names())
        {
            Reference.Members[group] = Server.View.Groups.Members(group).Count;
            Reference.Subscriptions.AddRange(Server.View.Groups.Subscriptions(group)
                .SelectMany(static one => one.Tags.DefaultIfEmpty(), (one, tag) => (group, one.Topic, tag)));
        }
    }
}
