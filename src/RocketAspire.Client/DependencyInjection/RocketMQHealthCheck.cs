using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// Reports healthy when the application reaches the brokers of its topics, they accept its producers and consumers, all consumers have
/// joined, and no handler hangs. It has no tag, so it counts for readiness and not for liveness: a restart repairs no cluster.
/// </summary>
internal sealed class RocketMQHealthCheck(
    Func<RocketMQClient> client, string name, RunningConsumers? consumers, RunningProducers? producers) : IHealthCheck
{
    private const int JoinWaitMs = 3000;
    private const int JoinPollMs = 20;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // In this order, a consumer that joins meanwhile is in one of the lists.
        Members Current() => new(
            [.. consumers?.JoiningOf(name) ?? []], [.. consumers?.Of(name) ?? []], [.. consumers?.ReceiversOf(name) ?? []],
            [.. producers?.Of(name) ?? []]);
        return CheckAsync(client, Current, context.Registration.FailureStatus, cancellationToken);
    }

    public static async Task<HealthCheckResult> CheckAsync(
        Func<RocketMQClient> client, Func<Members> current, HealthStatus failure, CancellationToken cancellationToken)
    {
        var (joining, reading, receiving, sending) = current();
        // Consumers join in the background, so a check right after the start waits for their first attempts.
        for (var ms = 0; ms < JoinWaitMs && joining.Count > 0 && joining.TrueForAll(static one => one.Failure is null); ms += JoinPollMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(JoinPollMs), SystemClock.Current, cancellationToken).ConfigureAwait(false);
            (joining, reading, receiving, sending) = current();
        }

        var users = reading.Select(static consumer => consumer.Client).Union(sending.Select(static producer => producer.Client))
            .Union(receiving.Select(static receiver => receiver.Client)).ToList();
        var brokers = Task.WhenAll(users.Select(user => RouteHealth.CheckAsync(user, failure, cancellationToken)));
        var cluster = await ClusterHealth.CheckAsync(client, users, failure, cancellationToken).ConfigureAwait(false);
        List<HealthCheckResult> problems =
        [
            .. joining.Select(one => CheckJoining($"consumer {one.Group}", one.Failure, failure)),
            .. reading.Select(consumer => CheckConsumer(consumer, failure)).OfType<HealthCheckResult>(),
            .. receiving.Select(receiver => CheckReceiver(receiver, failure)).OfType<HealthCheckResult>(),
            .. sending.Select(producer => CheckProducer(producer, failure)).OfType<HealthCheckResult>(),
            .. (await brokers.ConfigureAwait(false)).SelectMany(static topics => topics),
        ];
        if (problems.Count == 0) return cluster;
        if (cluster.Status != HealthStatus.Healthy) problems.Insert(0, cluster);
        // HealthStatus.Unhealthy has the lowest value.
        var what = string.Join("; ", problems.Select(static problem => problem.Description).Distinct());
        return new HealthCheckResult(problems.Min(static problem => problem.Status), what, cluster.Exception);
    }

    private static HealthCheckResult CheckJoining(string who, Exception? error, HealthStatus failure) =>
        error is RocketMQException { IsTransient: false } refusal
            ? Refused(failure, who, refusal)
            : new(failure, $"{who} hasn't joined its group yet{(error is null ? "" : $": {error.Message}")}");

    private static HealthCheckResult? CheckProducer(RocketMQProducer producer, HealthStatus failure) =>
        producer.Refusal is { } refusal ? Refused(failure, $"producer {producer.Group}", refusal)
        : producer.TransactionProblem is { } problem
            ? HealthCheckResult.Degraded($"producer {producer.Group} may miss checks of its transactions: {problem}")
        : null;

    private static HealthCheckResult? CheckConsumer(RocketMQConsumer consumer, HealthStatus failure)
    {
        var who = $"consumer {consumer.Group}";
        if (consumer.DuplicateId is { } duplicate) return new HealthCheckResult(failure, $"{who}: {duplicate}");
        if (CheckReadings(who, consumer.Refusal, consumer.Readings, failure) is { } refused) return refused;
        if (consumer.Hung is not { Count: > 0 } hung) return null;
        var messages = string.Join(", ", hung.Take(5).Select(static message => message.MessageId));
        var what = $"{who}: {hung.Count} handlers exceed ConsumeTimeout with the messages {messages}";
        return hung.Count < consumer.Concurrency ? HealthCheckResult.Degraded(what) : new HealthCheckResult(failure, what);
    }

    private static HealthCheckResult? CheckReceiver(RocketMQReceiver receiver, HealthStatus failure) =>
        CheckReadings($"receiver {receiver.Group}", receiver.Refusal, receiver.Readings, failure);

    private static HealthCheckResult? CheckReadings(
        string who, RocketMQException? ofGroup, IEnumerable<(string Topic, RocketMQException? Refusal)> readings, HealthStatus failure)
    {
        if (ofGroup is not null) return Refused(failure, who, ofGroup);
        // A broker that an operator has made write-only refuses some queues, until the next route omits them.
        foreach (var topic in readings.Where(static one => !PopTopics.IsRetry(one.Topic)).GroupBy(static one => one.Topic))
        {
            var refusals = topic.Select(static one => one.Refusal).ToList();
            if (refusals.Find(static one => one is not null) is { } reason)
                return Refused(refusals.Contains(null) ? HealthStatus.Degraded : failure, who, reason);
        }

        return null;
    }

    private static HealthCheckResult Refused(HealthStatus status, string who, RocketMQException refusal) =>
        new(status, $"{who} is refused: {refusal.Explanation}");

    /// <summary>The parts of an application that use one cluster.</summary>
    public sealed record Members(
        List<(string Group, Exception? Failure)> Joining, List<RocketMQConsumer> Consumers, List<RocketMQReceiver> Receivers,
        List<RocketMQProducer> Producers);
}
