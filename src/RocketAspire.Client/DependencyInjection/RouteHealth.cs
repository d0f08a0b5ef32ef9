using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>Checks that a client reaches the brokers of its topics on its own connections, and that it can send and read there.</summary>
internal static class RouteHealth
{
    public static IEnumerable<(string Topic, TopicRouteData Route)> TopicsOf(RocketMQClient client) =>
        client.Routes.ByTopic.Where(static known => known.Topic != TopicNames.SystemDefault && !PopTopics.IsRetry(known.Topic)
            && !known.Topic.StartsWith("rmq_sys_", StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns a result for each topic that has a problem.</summary>
    public static async Task<IEnumerable<HealthCheckResult>> CheckAsync(
        RocketMQClient client, HealthStatus failure, CancellationToken cancellationToken)
    {
        var readers = client.Groups.Describe(client.ClientId).Consumers
            .SelectMany(static consumer => consumer.Subscriptions.Select(one => (one.Topic, consumer.GroupName)))
            .ToLookup(static one => one.Topic, static one => one.GroupName);
        var topics = TopicsOf(client).Select(async topic =>
        {
            List<string> groups = [.. readers[topic.Topic]];
            var brokers = await Task.WhenAll(topic.Route.BrokerDatas.Select(broker =>
                CheckAsync(client, topic.Topic, broker, groups, cancellationToken))).ConfigureAwait(false);
            var problems = brokers.Select(static broker => broker.Problem).OfType<string>()
                .Concat(client.Routes.MissingFrom(topic.Topic).Select(static name => $"the name servers no longer list {name}")).ToList();
            if (problems.Count == 0) return null;
            // A producer also remembers a topic that was deleted together with its brokers.
            var works = brokers.Any(static broker => broker.Works) || (groups.Count == 0 && client.Routes.IsGone(topic.Topic));
            return (HealthCheckResult?)new(works ? HealthStatus.Degraded : failure, $"topic {topic.Topic}: {string.Join(", ", problems)}");
        });
        return (await Task.WhenAll(topics).ConfigureAwait(false)).OfType<HealthCheckResult>();
    }

    /// <summary>For an application that uses no topic yet: returns a problem when none of the cluster's masters answers.</summary>
    public static async Task<string?> WhyNoneAnswersAsync(
        RocketMQConnection connection, IEnumerable<BrokerData> brokers, CancellationToken cancellationToken)
    {
        var probes = brokers.Where(static broker => broker.MasterAddress is not null)
            .Select(broker => WhyNoMasterAsync(connection, broker, cancellationToken)).ToList();
        List<string> problems = [];
        while (probes.Count > 0)
        {
            var first = await Task.WhenAny(probes).ConfigureAwait(false);
            if (await first.ConfigureAwait(false) is not { } problem) return null;
            problems.Add(problem);
            probes.Remove(first);
        }

        return problems.Count == 0 ? null : string.Join(", ", problems.Order(StringComparer.Ordinal));
    }

    private static async Task<(bool Works, string? Problem)> CheckAsync(
        RocketMQClient client, string topic, BrokerData broker, List<string> groups, CancellationToken cancellationToken)
    {
        if (await WhyNoMasterAsync(client.Connection, broker, cancellationToken).ConfigureAwait(false) is { } problem)
        {
            // The broker may have returned at another address.
            client.Routes.RefreshSoon();
            // Consumers read from a slave.
            var slaves = broker.BrokerAddrs.Where(node => groups.Count > 0 && node.Key != BrokerData.MasterId)
                .Select(node => client.Connection.Watch.WhyUnreachableAsync(node.Value, cancellationToken));
            var hasSlave = Array.Exists(await Task.WhenAll(slaves).ConfigureAwait(false), static why => why is null);
            return (hasSlave && WhyUnread() is null, problem);
        }

        if (client.FailureLog.LastingReason(FailureLog.Sending(topic, broker.BrokerName)) is { } unsent)
            return (false, $"sends to {broker.BrokerName} fail ({unsent})");
        return WhyUnread() is { } unread ? (false, unread) : (true, null);

        string? WhyUnread() => groups.SelectMany(ProblemsOf).FirstOrDefault();

        IEnumerable<string> ProblemsOf(string group)
        {
            var name = broker.BrokerName;
            string[] needed = [FailureLog.Reading(group, topic, name), FailureLog.Locking(group, name), FailureLog.Assigning(group, topic)];
            return needed.Select(client.FailureLog.LastingReason).OfType<string>()
                .Select(reason => $"group {group} can't read from {name} ({reason})");
        }
    }

    private static async Task<string?> WhyNoMasterAsync(RocketMQConnection connection, BrokerData broker, CancellationToken token) =>
        broker.MasterAddress is not { } master ? $"{broker.BrokerName} has no master"
        : await connection.Watch.WhyUnreachableAsync(master, token).ConfigureAwait(false) is { } reason
            ? $"{broker.BrokerName} is unreachable ({reason})"
        : null;
}
