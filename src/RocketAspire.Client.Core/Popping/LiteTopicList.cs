using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>
/// The Lite topics of one receiver. Each broker of the parent topic gets every change, and the whole list every few seconds, because
/// brokers keep it only in memory.
/// </summary>
/// <remarks>
/// The receiver gives back the messages of Lite topics that it doesn't subscribe to, except in a wildcard group. Without <c>Get</c> on the
/// group, it knows only the Lite topics that it has left in its last 10,000 changes.
/// </remarks>
internal sealed class LiteTopicList(PopSession session, string parent, IEnumerable<string> first, bool ownsClient, ILogger logger)
{
    private const int MaxLeft = 10_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // Brokers must receive the changes in their order.
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly WakeableLoop _repeat = new("repeating the subscriptions to Lite topics", session.Client.Time, logger);
    private readonly GroupSettings _group = new(session.Client, session.Settings.Group);
    private readonly ConcurrentQueue<string> _left = new();
    private ImmutableHashSet<string> _names = [.. first.Select(Checked)];

    // A broker may deliver from this Lite topic before all brokers have confirmed the subscription.
    private volatile string? _adding;
    private volatile SubscriptionGroupConfig? _settings;

    /// <summary>A broker keeps one list for each client id.</summary>
    public string ClientId { get; } = ownsClient ? session.Client.ClientId : $"{session.Client.ClientId}@{session.Settings.Group}";

    public IReadOnlySet<string> Names => Volatile.Read(ref _names);

    /// <exception cref="RocketMQResponseException">The parent has no Lite topics, or the group isn't bound to it.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var brokers = await BrokersAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(brokers.Select(broker => DemandBindingAsync(broker, cancellationToken))).ConfigureAwait(false);
        // Only an addition takes Lite topics over from other members.
        await TellAsync(Names.Count > 0 ? LiteAction.PartialAdd : LiteAction.CompleteAdd, [.. Names], cancellationToken)
            .ConfigureAwait(false);
        _repeat.Start(RepeatAsync, Interval);
    }

    /// <summary>
    /// Adds or removes a Lite topic. After a failure the list is unchanged, and the next repetition restores it everywhere.
    /// </summary>
    public async Task ChangeAsync(string name, bool isWanted, CancellationToken cancellationToken)
    {
        Checked(name);
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (isWanted) _adding = name;
            // A subscription that fails may have reached some of the brokers, so it counts too.
            if (isWanted || Names.Contains(name)) NoteLeft(name);
            await TellAsync(isWanted ? LiteAction.PartialAdd : LiteAction.PartialRemove, [name], cancellationToken).ConfigureAwait(false);
            ImmutableInterlocked.Update(ref _names, names => isWanted ? names.Add(name) : names.Remove(name));
        }
        finally
        {
            _adding = null;
            _turn.Release();
        }
    }

    /// <summary>Whether the message belongs to another member. It sends no request.</summary>
    /// <remarks>Without the group's settings, a Lite topic that this member has never named counts as one of a wildcard group.</remarks>
    public bool IsForeign(RocketMQReceivedMessage message) =>
        !IsSubscribed(message) && (_settings is { } group ? !GroupAttributes.ReadsAllLiteTopics(group) : _left.Contains(message.LiteTopic));

    /// <summary>
    /// The same for a message that has just arrived. Apache's broker keeps the events of a Lite topic that a client has left, and delivers
    /// its messages once more.
    /// </summary>
    public async ValueTask<bool> IsForeignAsync(RocketMQReceivedMessage message)
    {
        if (IsSubscribed(message)) return false;
        var settings = await _group.OfAsync(message.Queue).ConfigureAwait(false);
        if (settings is not null && !ReferenceEquals(settings, GroupSettings.Hidden)) _settings = settings;
        if (!IsForeign(message)) return false;
        // A broker that has missed the change would return the message again and again, and Apache's counts each time as an attempt.
        RepeatSoon();
        return true;
    }

    public void Lose(string name)
    {
        NoteLeft(name);
        if (ImmutableInterlocked.Update(ref _names, names => names.Remove(name)))
            Log.LiteTopicLost(logger, session.Settings.Group, name);
    }

    public void RepeatSoon() => _repeat.Wake();

    public async Task EndAsync()
    {
        await _repeat.DisposeAsync().ConfigureAwait(false);
        try
        {
            await TellAsync(LiteAction.CompleteRemove, [], CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            // Brokers forget a client that is silent.
        }
    }

    private static string Checked(string name) => LiteTopics.WhyInvalid(name) is { } reason ? throw new ArgumentException(reason) : name;

    private void NoteLeft(string name)
    {
        _left.Enqueue(name);
        if (_left.Count > MaxLeft) _left.TryDequeue(out _);
    }

    private bool IsSubscribed(RocketMQReceivedMessage message) =>
        message.LiteTopic is { } name && (name == _adding || Names.Contains(name));

    private async Task<IReadOnlyList<BrokerData>> BrokersAsync(CancellationToken cancellationToken) =>
        (await session.Client.Routes.GetAsync(parent, cancellationToken).ConfigureAwait(false))?.Route.BrokerDatas
        ?? throw new RocketMQTopicNotFoundException(parent);

    /// <summary>Apache's broker checks the binding only in a pop. A client id without subscriptions gets no message from it.</summary>
    private async Task DemandBindingAsync(BrokerData broker, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.PopLiteMessage;
        if (broker.MasterAddress is not { } address) return;
        var header = new PopLiteMessageRequestHeader
        {
            ClientId = ClientId + "@check",
            ConsumerGroup = session.Settings.Group,
            Topic = parent,
            MaxMsgNum = 1,
            InvisibleTime = (long)session.InvisibleTime.TotalMilliseconds,
            BornTime = new PopClock(session.Client.Time).Now(TimeSpan.Zero),
        };
        try
        {
            var request = session.Request(Code, header.ToExtFields().For(broker.BrokerName));
            var answer = await session.Client.Connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            if (answer.Code == ResponseCode.InvalidParameter)
                throw new RocketMQResponseException(address, Code, answer.Code, answer.Remark);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            // The first pop at this broker shows it, and the health check then reports it.
        }
    }

    private async Task<TimeSpan> RepeatAsync(CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_turn, cancellationToken).ConfigureAwait(false);
        await TellAsync(LiteAction.CompleteAdd, [.. Names], cancellationToken).ConfigureAwait(false);
        return Interval;
    }

    /// <summary>Fails when a broker refuses the change or none answers. A broker that is away gets the next repetition.</summary>
    private async Task TellAsync(LiteAction action, IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        var brokers = await BrokersAsync(cancellationToken).ConfigureAwait(false);
        var body = new LiteSubscriptionsBody([new(action, ClientId, session.Settings.Group, parent, names)]).Encode();
        var calls = brokers.Select(broker => (broker, Answer: Failures.Observed(TellAsync(broker, body, cancellationToken)))).ToList();
        // Each stopping receiver would wait for the same silent master.
        if (action == LiteAction.CompleteRemove)
            calls.RemoveAll(call => session.Client.Heartbeats.HasJustTimedOut(call.broker.MasterAddress ?? ""));
        var failures = await Task.WhenAll(calls.Select(static call => call.Answer)).ConfigureAwait(false);
        if (Array.Find(failures, static failure => failure is not null && !Failures.IsTransient(failure)) is { } refusal) throw refusal;
        if (!failures.Contains(null)) throw failures.FirstOrDefault() ?? new RocketMQBrokerNotFoundException(null);
    }

    private async Task<Exception?> TellAsync(BrokerData broker, byte[] body, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.LiteSubscriptionCtl;
        if (broker.MasterAddress is not { } address) return new RocketMQBrokerNotFoundException(broker.BrokerName);
        try
        {
            var answer = await session.Client.Connection.AskAsync(address, session.Request(Code, new(), body), cancellationToken)
                .ConfigureAwait(false);
            return answer.Code == ResponseCode.Success ? null
                : (Exception?)PopSupport.WhyNot(broker.BrokerName, Code, answer)
                    ?? new RocketMQResponseException(address, Code, answer.Code, answer.Remark);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            return new RocketMQBrokersUnavailableException(e);
        }
    }
}
