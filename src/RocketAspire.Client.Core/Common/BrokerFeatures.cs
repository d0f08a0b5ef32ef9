using System.Collections.Concurrent;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Common;

/// <summary>Refuses messages whose delay, priority or lite topic the broker would ignore, although it answers with success.</summary>
/// <remarks>
/// It asks before the first such message, and needs no admin account. When a proxy refuses the question to the account, the release stays
/// unknown and the message is sent.
/// </remarks>
/// <param name="proxies">Tells a proxy's own answers from a broker's.</param>
internal sealed class BrokerFeatures(
    ProxyDetector proxies, Func<string, RemotingCommand, TimeSpan, CancellationToken, ValueTask<RemotingCommand>> ask)
{
    private readonly ConcurrentDictionary<(string Address, string Broker), ApacheRelease> _known = new();

    public static bool AreNeededBy(RocketMQMessage? message) => Needs(message) is not null;

    /// <summary>Another release may answer at this address from now on.</summary>
    public void Forget(string address)
    {
        foreach (var key in _known.Keys.Where(key => key.Address == address)) _known.TryRemove(key, out _);
    }

    /// <exception cref="RocketMQNotSupportedException">The broker would ignore what the message asks for.</exception>
    /// <exception cref="RemotingConnectException">The broker didn't answer the question; the message was not sent.</exception>
    public async ValueTask DemandAsync(
        string address, MessageQueue queue, RocketMQMessage message, TimeSpan limit, CancellationToken cancellationToken)
    {
        var needs = Needs(message);
        // A missing feature is asked for again, because a proxy keeps its connections while its brokers are upgraded.
        if (needs is null || _known.GetValueOrDefault((address, queue.BrokerName)) >= needs) return;
        ApacheRelease? release;
        try
        {
            release = await ReleaseAsync(address, queue, limit, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
        {
            throw new RemotingConnectException(address, e.Message, e);
        }

        if (release is not { } known) return;
        _known[(address, queue.BrokerName)] = known;
        if (known >= needs) return;
        var broker = $"broker {queue.BrokerName} ({address})";
        if (message.LiteTopic is not null)
        {
            throw new RocketMQNotSupportedException(
                $"{broker} is older than RocketMQ 5.5 and would ignore the message's LiteTopic",
                "leave LiteTopic out, and tell the messages apart by a Tag or a ShardingKey");
        }
        throw known.HasPop || message is { DeliverAt: null, DeliverAfter: null }
            ? new RocketMQNotSupportedException(
                $"{broker} is older than RocketMQ 5.4 and would ignore the message's Priority",
                "leave Priority out, and give urgent messages a topic of their own")
            : new RocketMQNotSupportedException(
                $"{broker} is older than RocketMQ 5.0 and would deliver a message with DeliverAt or DeliverAfter at once",
                "use DelayLevel");
    }

    /// <summary>The first release that honours all that the message asks for; null: each one does.</summary>
    private static ApacheRelease? Needs(RocketMQMessage? message) => message switch
    {
        { LiteTopic: not null } => ApacheRelease.FirstWithLiteTopics,
        { Priority: not null } => ApacheRelease.FirstWithPriorities,
        { DeliverAt: not null } or { DeliverAfter: not null } => ApacheRelease.FirstWithPop,
        _ => null,
    };

    /// <summary>
    /// The least release that the broker has. Null: the node refuses the account or can't reach the broker, which the answer to the
    /// message will say.
    /// </summary>
    public async ValueTask<ApacheRelease?> ReleaseAsync(
        string address, MessageQueue queue, TimeSpan limit, CancellationToken cancellationToken)
    {
        // Each answer of a broker contains its release. A proxy forwards this request, but a refusal may be its own.
        var fields = new TopicQueueRequestHeader(queue.Topic, queue.QueueId).ToExtFields().For(queue.BrokerName);
        var offset = await ask(address, RemotingCommand.CreateRequest(RequestCode.GetMaxOffset, fields), limit, cancellationToken)
            .ConfigureAwait(false);
        if (offset.Code != ResponseCode.Success && await proxies.IsProxyAsync(address, cancellationToken).ConfigureAwait(false))
            return null;
        if (offset is not { Version: RocketMQVersion.V4_9_8, Language: LanguageCode.Dotnet }) return ApacheRelease.OfHeader(offset.Version);

        // The embedded engine also calls itself 4.9.8. It knows this request of 5.x, which takes nothing without its fields.
        var pop = await ask(address, RemotingCommand.CreateRequest(RequestCode.PopMessage), limit, cancellationToken).ConfigureAwait(false);
        return pop.Code == ResponseCode.RequestCodeNotSupported ? ApacheRelease.Oldest
            : RefusedCodes.AreAboutAccount(pop.Code, pop.Remark) ? null
            : ApacheRelease.OfEngine;
    }
}
