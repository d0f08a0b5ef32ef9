using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Cluster;

namespace RocketAspire.Proxy.Remoting;

/// <summary>The routes, masters and message types that the remoting port works with. They are as old as those of Apache's proxy.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/route/TopicRouteService.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/metadata/ClusterMetadataService.java
/// </remarks>
internal sealed class CachedCluster
{
    private const string Unspecified = "UNSPECIFIED";

    private readonly ClusterKnowledge _cluster;
    private readonly RefreshingCache<TopicRouteData> _routes;
    private readonly RefreshingCache<string> _masters;
    private readonly RefreshingCache<string> _types;

    public CachedCluster(ClusterKnowledge cluster, ProxyOptions options)
    {
        _cluster = cluster;
        _routes = new(options.MetadataMaxAge, options.Time, LoadRouteAsync);
        _masters = new(options.MetadataMaxAge, options.Time, cluster.LoadMasterAsync);
        _types = new(options.MetadataMaxAge, options.Time, LoadTypeAsync);
    }

    public ValueTask<TopicRouteData?> RouteAsync(string topic, CancellationToken cancellationToken) =>
        _routes.GetAsync(topic, cancellationToken);

    /// <summary>The master's address; null when the broker is unknown or has no master.</summary>
    public ValueTask<string?> MasterAsync(string brokerName, CancellationToken cancellationToken) =>
        _masters.GetAsync(brokerName, cancellationToken);

    /// <summary>Returns the refusal of a message whose type the topic doesn't accept, or null. An unknown topic accepts no type.</summary>
    public async ValueTask<RemotingCommand?> RefuseTypeAsync(string topic, string actual, CancellationToken cancellationToken)
    {
        string expected;
        try
        {
            expected = await _types.GetAsync(topic, cancellationToken).ConfigureAwait(false) ?? Unspecified;
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            expected = Unspecified;
        }

        return expected == actual || expected == "MIXED"
            ? null
            : ProxyAnswers.Of(
                ResponseCode.MessageIllegal,
                $"TopicMessageType validate failed, the expected type is {expected}, but actual type is {actual}"
            );
    }

    private async Task<TopicRouteData?> LoadRouteAsync(string topic) =>
        await _cluster.LoadRouteAsync(topic).ConfigureAwait(false) is { QueueDatas.Count: > 0, BrokerDatas.Count: > 0 } route
            ? route
            : null;

    private async Task<string?> LoadTypeAsync(string topic) =>
        await RouteAsync(topic, CancellationToken.None).ConfigureAwait(false) is { } route
        && await _cluster.LoadTopicAsync(topic, route).ConfigureAwait(false) is { } config
            ? config.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) ?? "NORMAL"
            : null;
}
