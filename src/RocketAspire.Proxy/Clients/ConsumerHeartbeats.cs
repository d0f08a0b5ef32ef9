using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Clients;

/// <summary>
/// Reports this proxy's consumers to the brokers, so that admin tools see them and can query them. Apache's brokers don't know the request,
/// so consumers behind a proxy in cluster mode stay invisible there.
/// </summary>
internal sealed class ConsumerHeartbeats(ClusterKnowledge cluster, ClientTable clients, ProxyOptions options, ILogger logger)
{
    /// <summary>How soon a change is reported.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, byte> _strangers = new(StringComparer.Ordinal);
    private long _sentVersion;
    private long _sentAt = long.MinValue;

    /// <summary>Reports to every master, after a change or when the last report is old.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var version = clients.Version;
        var isOld = _sentAt == long.MinValue || options.Time.GetElapsedTime(_sentAt) >= options.ProducerHeartbeatInterval;
        if (version == _sentVersion && !isOld) return;
        (_sentVersion, _sentAt) = (version, options.Time.GetTimestamp());
        var consumers = clients.All().Select(Describe).OfType<ProxiedConsumer>().ToList();
        if (consumers.Count == 0 && version == 0) return;
        var body = new ProxiedConsumersBody(consumers).Encode();
        try
        {
            foreach (var address in await cluster.MastersAsync(cancellationToken).ConfigureAwait(false))
                if (!_strangers.ContainsKey(address)) await TellAsync(address, body, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            Log.ConsumerHeartbeatFailed(logger, "name servers", e.Message);
        }
    }

    /// <summary>Describes the client as a remoting consumer's heartbeat would; null when it is no consumer.</summary>
    public static ProxiedConsumer? Describe(ClientSession client)
    {
        var settings = client.Settings;
        if (settings.PubSubCase != Settings.PubSubOneofCase.Subscription) return null;
        var filters = settings.Subscription.Subscriptions.Select(static entry => SubscriptionOf(entry.Topic, entry.Expression));
        return new(
            new ClientConnection(client.ClientId, client.RemoteAddress, client.Language, RocketMQVersion.V5_0_0),
            new ConsumerData
            {
                GroupName = settings.Subscription.Group.Name,
                ConsumeType = settings.ClientType == ClientType.SimpleConsumer ? "CONSUME_ACTIVELY" : "CONSUME_PASSIVELY",
                Subscriptions = [.. filters.OfType<SubscriptionData>()],
            });
    }

    /// <summary>A client's filter as brokers know it; null when its expression is wrong.</summary>
    public static SubscriptionData? SubscriptionOf(Resource? topic, FilterExpression? filter)
    {
        var type = filter?.Type == FilterType.Sql ? SubscriptionData.Sql92 : SubscriptionData.Tag;
        return SubscriptionData.TryBuild(topic?.Name ?? "", filter?.Expression, type, out var subscription) ? subscription : null;
    }

    private async Task TellAsync(string address, byte[] body, CancellationToken cancellationToken)
    {
        try
        {
            var request = RemotingCommand.CreateRequest(RequestCode.ProxiedConsumers, body: body);
            var answer = await cluster.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            if (answer.Code == ResponseCode.RequestCodeNotSupported)
                _strangers[address] = 0;
            else if (answer.Code != ResponseCode.Success)
                Log.ConsumerHeartbeatFailed(logger, address, answer.Remark ?? "");
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            Log.ConsumerHeartbeatFailed(logger, address, e.Message);
        }
    }
}
