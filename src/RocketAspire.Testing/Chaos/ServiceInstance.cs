using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Popping;
using RocketAspire.Clusters.Waits;
using RocketAspire.Remoting;
using RocketAspire.Testing.Hosts;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>
/// One host of a service. Its clients connect, send and call their handlers through it, so that a fault can end it as a crash does.
/// </summary>
internal sealed class ServiceInstance : ClientScope
{
    /// <summary>How long a handler runs on after its instance has lost the brokers.</summary>
    private static readonly TimeSpan LastMoment = TimeSpan.FromMilliseconds(200);

    private readonly ServiceInstances _service;
    private readonly SubscribedTopics _topics;
    private readonly FaultPlan _plan;
    private readonly InstanceNetwork _network = new();
    private readonly CancellationTokenSource _crashed = new();
    private volatile bool _isDead;
    private int _isStopped;
    private int _expected;
    private int _calls;

    public ServiceInstance(
        string name, ServiceInstances service, ServiceDefinition definition, RocketMQTestServer server, SubscribedTopics topics)
    {
        (Name, _service, _topics, _plan) = (name, service, topics, server.Cluster.Faults.Plan);
        Points = new CrashPoints(this, service, _plan);
        Host = new ServiceHost(definition, server, call => (Current, MessageCause.Current) = (this, service.CauseOf(call)));
    }

    public string Name { get; }

    public ServiceHost Host { get; }

    public CrashPoints Points { get; }

    public override IPeerNetwork Network => _network;

    public ConcurrentQueue<GroupSession> Sessions { get; } = new();

    /// <inheritdoc cref="WatchOutbox"/>
    public ConcurrentQueue<Func<CancellationToken, Task<string?>>> Outboxes { get; } = new();

    /// <summary>How many consumers its host has announced.</summary>
    public int ExpectedConsumers => Volatile.Read(ref _expected);

    /// <summary>How many handlers and calls of the test are running.</summary>
    public int Calls => Volatile.Read(ref _calls);

    public bool IsStarted => Host.IsStarted;

    /// <summary>It has crashed, or the run ends.</summary>
    public bool IsStopped => Volatile.Read(ref _isStopped) != 0;

    /// <summary>An instance whose host is still starting can't be stopped.</summary>
    public bool CanCrash => IsStarted && !IsStopped;

    /// <summary>Code of the instance may still run, but it changes no data any more.</summary>
    public bool IsDead => _isDead;

    /// <summary>Nothing that it sends reaches a broker any more.</summary>
    public bool IsCutOff => _isDead || _network.IsCut;

    public CancellationToken CrashToken => _crashed.Token;

    /// <summary>Whether the host has stopped by itself, as after an exception in a background service.</summary>
    public bool HasEnded => Host.IsStopping && !IsStopped;

    public bool HadPort(int port) => _network.HadPort(port);

    public OperationCanceledException Crashed() => new($"{Name} has crashed");

    public async Task StartAsync(RocketMQChaosOptions options)
    {
        // A replacement starts from the handler that has crashed.
        (Current, MessageCause.Current) = (this, null);
        await Host.StartAsync(Name, options.Timeout, options.Warn, options.CancellationToken).ConfigureAwait(false);
    }

    public override Task<SendResult> SendAsync(
        OutgoingMessage message, Func<CancellationToken, ValueTask<SendResult>> send, CancellationToken cancellationToken) =>
        Points.SendAsync(message, send, cancellationToken);

    public override void Mark(string name) => Points.Mark(name);

    public override void Publishing(string id, RocketMQMessage message) => CrashPoints.Publishing(_plan.Ledger, id, message);

    public override void WatchOutbox(Func<CancellationToken, Task<string?>> describeBacklog) => Outboxes.Enqueue(describeBacklog);

    public override void BeginHousekeeping() => MessageCause.Current = MessageCause.None;

    public override void ExpectConsumer() => Interlocked.Increment(ref _expected);

    public override async Task JoiningAsync(GroupSession session, CancellationToken cancellationToken)
    {
        await _topics.EnsureAsync(session.Subscriptions.Select(static one => one.Topic))
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        Sessions.Enqueue(session);
    }

    /// <summary>Runs a call of the test in a scope of the instance's services.</summary>
    public async Task CallInScopeAsync(Func<IServiceProvider, CancellationToken, Task> call, MessageCause cause)
    {
        (Current, MessageCause.Current) = (this, cause);
        var scope = Host.Services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false)) await call(scope.ServiceProvider, _crashed.Token).ConfigureAwait(false);
    }

    /// <summary>False: the instance has crashed before the call's end.</summary>
    public async Task<bool> CallAsync(Func<ServiceInstance, Task> call)
    {
        Interlocked.Increment(ref _calls);
        try
        {
            if (!CanCrash) return false;
            await call(this).ConfigureAwait(false);
            return !IsStopped;
        }
        catch (Exception) when (IsStopped)
        {
            return false;
        }
        finally
        {
            Interlocked.Decrement(ref _calls);
        }
    }

    public override async ValueTask<ConsumeResult> HandleAsync(
        string group, IReadOnlyList<RocketMQReceivedMessage> messages, Func<CancellationToken, ValueTask<ConsumeResult>> handle,
        CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _calls);
        var tracked = Track(messages);
        var cause = tracked is [var (first, _), ..] ? MessageCause.Of(first, group) : MessageCause.None;
        (Current, MessageCause.Current) = (this, cause);
        try
        {
            if (IsStopped) return ConsumeResult.Unfinished;
            var result = await RunHandlerAsync(group, tracked, handle, cancellationToken).ConfigureAwait(false);
            if (result.Action != ConsumeAction.Success && (!cause.HasMetFault || result.Action == ConsumeAction.DeadLetter))
                CountFailure(tracked, group);
            return result;
        }
        catch (Exception e)
        {
            Note(tracked, IsStopped ? "ends with its instance" : $"throws {e.GetType().Name}: {MessageLine.Shorten(e.Message, 200)}");
            if (IsStopped) return ConsumeResult.Unfinished;
            if (!cause.HasMetFault) CountFailure(tracked, group);
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _calls);
        }
    }

    public override void Received(string group, IReadOnlyList<RocketMQReceivedMessage> messages)
    {
        var tracked = Track(messages);
        tracked.ForEach(one => one.Message.Receivers[group] = true);
        Note(tracked, $"of group {group} returns it", "receiver");
        if (Take(FaultKind.StopInHandler, group, tracked) is { } early && Crash()) _plan.Fire(early, $"{Name} crashes after receiving it");
    }

    /// <summary>After a crash the call throws, so that the code behind it doesn't run.</summary>
    public override async Task SettleAsync(string group, RocketMQReceivedMessage message, string call, Func<Task> request)
    {
        var (tracked, settles) = (Track([message]), call != nameof(RocketMQReceiver.RenewAsync));
        if (settles && Take(FaultKind.StopBeforeAcknowledgement, group, tracked) is { } unheard && Crash())
            _plan.Fire(unheard, $"{Name} crashes in {call}, which reaches no broker");
        ThrowIfCrashed();
        if (settles && call != nameof(RocketMQReceiver.CompleteAsync)) CountFailure(tracked, group);
        await request().ConfigureAwait(false);
        Note(tracked, $"of group {group} ends {call}", "receiver");
        if (settles && Take(FaultKind.StopAfterHandler, group, tracked) is { } late && Crash())
            _plan.Fire(late, $"{Name} crashes right after {call}");
        ThrowIfCrashed();

        void ThrowIfCrashed()
        {
            if (_network.IsCut) throw Crashed();
        }
    }

    /// <summary>Ends the instance without a chance to finish its work, and has it replaced. False: it has stopped before.</summary>
    /// <param name="handler">Work that may run on for a moment, without a connection.</param>
    /// <param name="keepsProgress">Whether the brokers still learn which messages it has consumed.</param>
    public bool Crash(Task? handler = null, bool keepsProgress = false)
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0) return false;
        _isDead = handler is null;
        if (!keepsProgress) _network.Cut();
        _service.Replace(this, EndAsync(handler, new CancellationToken(canceled: true)));
        return true;
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0) return;
        using var limit = new CancellationTokenSource(ServiceHost.StopTime);
        await EndAsync(null, limit.Token).ConfigureAwait(false);
    }

    private async ValueTask<ConsumeResult> RunHandlerAsync(
        string group, List<(TrackedMessage Message, MessageRecord Record)> messages,
        Func<CancellationToken, ValueTask<ConsumeResult>> handle, CancellationToken token)
    {
        messages.ForEach(one => one.Message.Receivers[group] = true);
        Note(messages, $"of group {group} begins");
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, _crashed.Token);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Take(FaultKind.StopBeforeAcknowledgement, group, messages) is { } unheard && Crash(ended.Task))
            _plan.Fire(unheard, $"{Name} crashes in its handler, which reaches no broker any more");
        try
        {
            var running = handle(either.Token);
            if (Take(FaultKind.StopInHandler, group, messages) is { } early && Crash())
                _plan.Fire(early, $"{Name} crashes at its handler's first wait");
            var result = await running.ConfigureAwait(false);
            Note(messages, $"returns {result.Action}{(IsStopped ? ", which the broker doesn't learn" : "")}");
            if (IsStopped) return ConsumeResult.Unfinished;
            if (Take(FaultKind.StopAfterHandler, group, messages) is { } late && Crash(keepsProgress: true))
                _plan.Fire(late, $"{Name} acknowledges it, and crashes right after that");
            return result;
        }
        finally
        {
            ended.SetResult();
        }
    }

    private MessageFault? Take(FaultKind kind, string group, List<(TrackedMessage Message, MessageRecord Record)> messages) =>
        !CanCrash
            ? null
            : messages.Select(one => _plan.Take(kind, one.Message, one.Record, group)).FirstOrDefault(static fault => fault is not null);

    private List<(TrackedMessage Message, MessageRecord Record)> Track(IReadOnlyList<RocketMQReceivedMessage> messages) =>
    [
        .. messages.Select(one => (Message: _plan.Ledger.Track(one.WireTopic, one.Record)!, one.Record))
            .Where(static one => one.Message is not null),
    ];

    private async Task EndAsync(Task? handler, CancellationToken grace)
    {
        if (handler is not null) await ServiceHost.Within(handler, LastMoment);
        _isDead |= grace.IsCancellationRequested;
        // The callbacks run apart from the handler that causes the crash, but the tokens are cancelled when it returns.
        var cancelled = _crashed.CancelAsync();
        // A consumer that pops would try for seconds to give its messages back.
        var popping = Sessions.OfType<PopSession>().Where(_ => _network.IsCut).Select(static one => one.Client.DisposeAsync().AsTask());
        await ServiceHost.Within(Task.WhenAll(popping), ServiceHost.StopTime);
        await Host.StopAsync(grace).ConfigureAwait(false);
        await ServiceHost.Within(cancelled, ServiceHost.StopTime);
        _isDead = true;
        _network.Cut();
        await Host.DisposeHostAsync().ConfigureAwait(false);
    }

    private void CountFailure(List<(TrackedMessage Message, MessageRecord Record)> messages, string group)
    {
        if (!IsStopped) messages.ForEach(one => TrackedMessage.Count(one.Message.OwnFailures, group));
    }

    private void Note(List<(TrackedMessage Message, MessageRecord Record)> messages, string what, string who = "handler") =>
        messages.ForEach(one => _plan.Ledger.Note(one.Message, $"{Name}: the {who} {what}"));
}
