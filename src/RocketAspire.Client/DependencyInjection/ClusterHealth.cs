using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.DependencyInjection;

internal static class ClusterHealth
{
    /// <param name="users">The clients of the application's producers and consumers, whose routes name the brokers that it needs.</param>
    /// <param name="failure">The status of a cluster that can't store messages.</param>
    public static async Task<HealthCheckResult> CheckAsync(
        Func<RocketMQClient> client, IEnumerable<RocketMQClient> users, HealthStatus failure, CancellationToken cancellationToken)
    {
        try
        {
            var connection = client().Connection;
            var admin = new RocketMQAdmin(connection, AdminScope.OfService);
            try
            {
                var groups = (await admin.GetClusterInfoAsync(cancellationToken).ConfigureAwait(false)).BrokerAddrTable.Values;
                if (!users.SelectMany(RouteHealth.TopicsOf).Any()
                    && await RouteHealth.WhyNoneAnswersAsync(connection, groups, cancellationToken).ConfigureAwait(false) is { } why)
                {
                    return new HealthCheckResult(failure, why);
                }

                return Judge([.. groups.Select(static group => (group.BrokerName, group.MasterAddress is not null))], failure);
            }
            catch (RocketMQResponseException)
            {
                return await CheckByRoutesAsync(admin, connection, users, failure, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is InvalidOperationException)
        {
            return new HealthCheckResult(failure, e.Message, e);
        }
    }

    /// <summary>
    /// Proxies and managed services don't list their brokers, and a proxy keeps old routes. So the check asks each broker of the routes.
    /// </summary>
    private static async Task<HealthCheckResult> CheckByRoutesAsync(
        RocketMQAdmin admin, RocketMQConnection connection, IEnumerable<RocketMQClient> users, HealthStatus failure,
        CancellationToken cancellationToken)
    {
        var known =
            users.SelectMany(static user => user.Routes.All).Where(static topic => topic.Readable.Length + topic.Writable.Length > 0);
        List<RoutedQueues> topics = [.. known];
        if (topics.Count == 0)
        {
            if (await TemplateAsync(admin, cancellationToken).ConfigureAwait(false) is not { } template)
                return HealthCheckResult.Healthy("the cluster answers; it doesn't list its brokers, and the application uses no topic yet");
            topics.Add(RoutedQueues.Of(TopicNames.SystemDefault, template));
        }

        var brokers = topics
            .SelectMany(static topic => topic.Readable.Concat(topic.Writable).Select(queue => (Queue: queue, topic.Route)))
            .DistinctBy(static place => place.Queue.BrokerName)
            .Select(async place => (
                place.Queue.BrokerName,
                await AnswersAsync(connection, place.Route, place.Queue, cancellationToken).ConfigureAwait(false)));
        return Judge(await Task.WhenAll(brokers).ConfigureAwait(false), failure);
    }

    /// <summary>
    /// The route of the topic that brokers copy for new topics; null when they create none, or the account may not read it.
    /// </summary>
    /// <exception cref="RocketMQResponseException">The node refuses the account as a whole, or can't reach its name servers.</exception>
    private static async Task<TopicRouteData?> TemplateAsync(RocketMQAdmin admin, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.GetRouteAsync(TopicNames.SystemDefault, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (e.Remark?.Contains(TopicNames.SystemDefault, StringComparison.Ordinal) == true)
        {
            return null;
        }
    }

    private static async Task<bool> AnswersAsync(
        RocketMQConnection connection, TopicRouteData route, MessageQueue queue, CancellationToken cancellationToken)
    {
        if (route.BrokerDatas.FirstOrDefault(broker => broker.BrokerName == queue.BrokerName)?.MasterAddress is not { } address)
            return false;
        var fields = new TopicQueueRequestHeader(queue.Topic, queue.QueueId).ToExtFields().For(queue.BrokerName);
        try
        {
            var request = RemotingCommand.CreateRequest(RequestCode.GetMaxOffset, fields);
            var answer = await connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            // An account that may only send is refused this question. Heartbeats show whether the account itself is refused.
            return answer.Code == ResponseCode.Success || RefusedCodes.AreAboutAccount(answer.Code, answer.Remark);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            return false;
        }
    }

    private static HealthCheckResult Judge((string Name, bool HasMaster)[] groups, HealthStatus failure)
    {
        var headless = groups.Where(static group => !group.HasMaster).Select(static group => group.Name).ToList();
        return groups.Length == 0 ? new HealthCheckResult(failure, "the name server knows no broker")
            : headless.Count == groups.Length
                ? new HealthCheckResult(failure, $"no broker group has a master: {string.Join(", ", headless)}")
            : headless.Count > 0 ? HealthCheckResult.Degraded($"without a master: {string.Join(", ", headless)}")
            : HealthCheckResult.Healthy();
    }
}
