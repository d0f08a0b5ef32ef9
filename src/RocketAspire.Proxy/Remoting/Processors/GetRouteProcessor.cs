using System.Net;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>GET_ROUTEINFO_BY_TOPIC (105): the topic's queues, with the proxy's address for every node.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/GetTopicRouteActivity.java
/// </remarks>
internal sealed class GetRouteProcessor(CachedCluster cluster, ProxyOptions options) : IRequestProcessor
{
    public int Code => RequestCode.GetRouteinfoByTopic;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (!RequestHeader.TryRead<TopicRequestHeader>(request.ExtFields, out var header, out var problem))
            return ProxyAnswers.Error(problem);
        if (await cluster.RouteAsync(header.Topic, cancellationToken).ConfigureAwait(false) is not { } route)
        {
            return ProxyAnswers.Of(
                ResponseCode.TopicNotExist,
                $"CODE: 17  DESC: No topic route info in name server for the topic: {header.Topic}"
            );
        }
        var address = Address(connection.LocalEndPoint);
        var proxied = new TopicRouteData
        {
            QueueDatas = route.QueueDatas,
            BrokerDatas =
            [
                .. route.BrokerDatas.Select(broker => new BrokerData
                {
                    Cluster = broker.Cluster,
                    BrokerName = broker.BrokerName,
                    BrokerAddrs = new(broker.BrokerAddrs.ToDictionary(static node => node.Key, _ => address)),
                }),
            ],
        };
        var isStandard = request.Version >= RocketMQVersion.V4_9_4 || request.ExtFields.GetBoolean("acceptStandardJsonOnly", false);
        var answer = ProxyAnswers.Of(ResponseCode.Success, body: proxied.Encode(quoteKeys: isStandard));
        if (options.RemotingAccessHost is null) answer.ExtFields.Add(ProxyDetector.SameAddressField, true);
        return answer;
    }

    private string Address(IPEndPoint local) =>
        options.RemotingAccessHost switch
        {
            null => local.ToString(),
            var host when IPAddress.TryParse(host, out var ip) => new IPEndPoint(ip, local.Port).ToString(),
            var host => $"{host}:{local.Port}",
        };
}
