using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>Finds out whether a cluster offers pop, so that a consumer fails at its start instead of receiving nothing.</summary>
internal static class PopSupport
{
    private const string Queues = "consume by queues, with a RocketMQConsumer without Pop";

    /// <summary>Asks the topic's masters, or all masters while the topic doesn't exist. It passes over those that don't answer.</summary>
    public static async Task DemandAsync(PopSession session, string topic, RoutedQueues? queues, CancellationToken cancellationToken)
    {
        var brokers = queues?.Route.BrokerDatas ?? await AllBrokersAsync(session.Client.Connection, cancellationToken)
            .ConfigureAwait(false);
        await Task.WhenAll(brokers.Select(broker => DemandAsync(session, topic, broker, cancellationToken))).ConfigureAwait(false);
    }

    /// <summary>Explains an answer that shows that the broker doesn't offer the request; null for other answers.</summary>
    public static RocketMQNotSupportedException? WhyNot(string brokerName, int requestCode, RemotingCommand answer) => answer.Code switch
    {
        ResponseCode.RequestCodeNotSupported when requestCode == RequestCode.PopMessage => TooOld(brokerName),
        ResponseCode.RequestCodeNotSupported =>
            new($"broker {brokerName} is older than RocketMQ 5.5 and has no Lite topics", "use ordinary topics, or upgrade the brokers"),
        ResponseCode.SystemError when answer.Remark?.Contains("timerWheelEnable", StringComparison.Ordinal) == true =>
            new($"broker {brokerName} offers no pop, because its timer is off", $"set timerWheelEnable=true at the broker, or {Queues}"),
        _ => null,
    };

    private static async Task DemandAsync(PopSession session, string topic, BrokerData broker, CancellationToken cancellationToken)
    {
        if (broker.MasterAddress is not { } address || session.Client.Heartbeats.HasJustTimedOut(address)) return;
        var connection = session.Client.Connection;
        try
        {
            if (await connection.Proxies.AskAsync(address, cancellationToken).ConfigureAwait(false)) throw Proxy(address);
            // Early brokers of RocketMQ 4 don't answer requests that they don't know.
            var release = await connection.Features
                .ReleaseAsync(address, new(topic, broker.BrokerName, 0), connection.Options.RequestTimeout, cancellationToken)
                .ConfigureAwait(false);
            if (release is { HasPop: false }) throw TooOld(broker.BrokerName);
            // No topic has this queue, so the pop takes no message.
            var header = new PopMessageRequestHeader
            {
                ConsumerGroup = session.Settings.Group,
                Topic = topic,
                QueueId = int.MaxValue,
                BornTime = new PopClock(session.Client.Time).Now(TimeSpan.Zero),
            };
            var answer =
                await connection.AskAsync(address, session.Request(RequestCode.PopMessage, header.ToExtFields()), cancellationToken)
                .ConfigureAwait(false);
            if (WhyNot(broker.BrokerName, RequestCode.PopMessage, answer) is { } reason) throw reason;
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            // The first pop at this broker shows it, and the health check then reports it.
        }
    }

    private static async Task<IReadOnlyList<BrokerData>> AllBrokersAsync(RocketMQConnection connection, CancellationToken cancellationToken)
    {
        var (address, brokers) = await AllBrokers.AskAsync(connection, cancellationToken).ConfigureAwait(false);
        if (brokers is not null) return brokers;
        return await connection.Proxies.IsProxyAsync(address, cancellationToken).ConfigureAwait(false) ? throw Proxy(address) : [];
    }

    private static RocketMQNotSupportedException TooOld(string brokerName) =>
        new($"broker {brokerName} is older than RocketMQ 5.0 and offers no pop", $"upgrade the brokers, or {Queues}");

    /// <remarks>
    /// Apache's proxy passes a pop to its handler for pulls, and doesn't answer acknowledgements. Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/RemotingProtocolServer.java
    /// </remarks>
    private static RocketMQNotSupportedException Proxy(string address) =>
        new($"{address} is a proxy, whose remoting port offers no pop", $"connect to the name servers and brokers, or {Queues}");
}
