using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>The waits that send requests to an AppHost's cluster, with the connection that one call of its handle uses.</summary>
internal sealed class ClusterWaits : IAsyncDisposable
{
    /// <summary>A broker on a busy machine needs longer for its tables than for a probe.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(200);

    private readonly RocketMQClusterResource _cluster;
    private readonly ClusterReadiness _readiness;
    private readonly RocketMQConnection _connection;
    private readonly RemoteMessages _source;
    private readonly Waiter _waiter;

    public ClusterWaits(RocketMQClusterResource cluster, IServiceProvider services, TimeSpan timeout, Func<bool> isDebugged)
    {
        (_cluster, _readiness) = (cluster, ClusterReadiness.Of(cluster));
        _waiter = new(timeout, () => ApplicationReport.ReadAsync(cluster, services), Stopped, HostTask.StoppingOf(services))
        {
            LongestPause = LongestPause,
            IsDebugged = isDebugged,
        };
        _connection = _readiness.Connect(RequestTimeout);
        _source = new(cluster, _connection);
        Messages = new(_source, _waiter);

        static Exception Stopped() => new InvalidOperationException("the application has stopped");
    }

    public MessageWaits Messages { get; }

    public Task UntilOffsetsReplicatedAsync(string topic, string group, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<string, List<QueueRange>> ends = [];
        return _waiter.UntilAsync(
            $"each broker to have the offsets of group {group} in topic {topic}",
            token => _source.WhyUnreplicatedAsync(topic, group, ends, token), () => _source.ExplainAsync(topic, group), timeout,
            cancellationToken);
    }

    /// <summary>Waits until each name server that runs sends clients to a broker of the group that acknowledges a message.</summary>
    public Task UntilWritableAsync(string group, CancellationToken cancellationToken) =>
        UntilAsync($"{group} to accept messages", token => WhyUnwritableAsync(group, token), cancellationToken);

    public async Task<int> ResendDeadLettersAsync(string group, bool toTopic, CancellationToken cancellationToken)
    {
        var topic = TopicNames.Dlq(group);
        var letters = await Messages.GetAsync(topic, cancellationToken).ConfigureAwait(false);
        var reading = await ClusterReading.BeginAsync(_cluster, _connection, cancellationToken).ConfigureAwait(false);
        if (reading.Brokers.DistinctBy(static one => one.Group).FirstOrDefault(static one => !one.Leads || !one.Answers) is { } replica)
            throw new InvalidOperationException($"{replica.Group} has no master or leader, so its dead letters can't be resent");
        // The resend sees only the broker groups in the topic's route, which the first letter creates.
        await UntilAsync($"the route of {topic}", token => WhyUnlistedAsync(topic, letters, token), cancellationToken)
            .ConfigureAwait(false);
        var (resent, leftOut) = await ResendAsync(reading.Brokers[0].Call, group, toTopic).ConfigureAwait(false);
        if (leftOut == 0) return resent;
        throw new InvalidOperationException(
            $"{resent} dead letters of group {group} were resent, but not {leftOut}: brokers refuse them, or their topic is gone");
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static async Task<(int Resent, int LeftOut)> ResendAsync(OperationContext call, string group, bool toTopic)
    {
        try
        {
            return await DeadLetterOps.ResendAsync(call, group, toTopic).ConfigureAwait(false);
        }
        catch (OperationException e) when (e.Refusal is Refusals.NoRetries or Refusals.UnknownClients)
        {
            throw new InvalidOperationException($"{e.Message}; pass toTopic: true", e);
        }
    }

    private Task UntilAsync(string what, Func<CancellationToken, Task<string?>> whyNot, CancellationToken cancellationToken) =>
        _waiter.UntilAsync(what, token => ClusterReading.ReasonAsync(() => whyNot(token)), static () => [], null, cancellationToken);

    private async Task<string?> WhyUnlistedAsync(string topic, IEnumerable<RocketMQReceivedMessage> messages, CancellationToken token)
    {
        foreach (var nameServer in _readiness.NameServers)
        {
            var route = await new RocketMQAdmin(_connection).GetRouteAsync(nameServer, topic, token).ConfigureAwait(false);
            var listed = route?.BrokerDatas.Where(static one => one.MasterAddress is not null).Select(static one => one.BrokerName);
            var missing = messages.Select(static message => message.Queue.BrokerName).Except(listed ?? []).FirstOrDefault();
            if (missing is not null) return $"the name server {nameServer} lists no master of {missing}";
        }

        return null;
    }

    private async Task<string?> WhyUnwritableAsync(string group, CancellationToken token)
    {
        if (_readiness.Masters.Count(master => master.Group == group) != 1) return "it has no leader";
        HashSet<string> listed = [];
        foreach (var nameServer in _readiness.NameServers)
        {
            var route = await new RocketMQAdmin(_connection).GetRouteAsync(nameServer, TopicNames.Probe, token).ConfigureAwait(false);
            var address = route?.BrokerDatas.FirstOrDefault(one => one.BrokerName == group)?.MasterAddress;
            if (address is null) return $"the name server {nameServer} lists no master of it";
            listed.Add(address);
        }

        if (listed.Count == 0) return $"no name server of {_cluster.Name} answers";
        if (listed.Count > 1) return "the name servers list different masters";
        return await new MessageCheck(_connection, group).WriteProblemAsync(listed.Single(), token).ConfigureAwait(false);
    }
}
