using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Hosting.Messages;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>Asks, kills and starts the brokers of a check. It repeats a question that fails, because nodes come and go.</summary>
internal sealed class TestedBrokers(SurvivalScope scope) : IAsyncDisposable
{
    /// <summary>Longer than a synchronous master waits for its slave.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(8);

    /// <summary>The slaves of RocketMQ 5 copy topics and groups once a minute.</summary>
    private static readonly TimeSpan ShortestLimit = TimeSpan.FromSeconds(90);

    private readonly RocketMQConnection _connection = ClusterReadiness.Of(scope.Cluster.Resource).Connect(RequestTimeout);

    public RemoteMessages Messages => field ??= new(scope.Cluster.Resource, _connection);

    public IEnumerable<RocketMQNodeHandle> Nodes => scope.Cluster.Nodes.Where(static node => !node.Resource.IsNameServer);

    /// <summary>Returns the master or leader of each broker group.</summary>
    public static List<BrokerReading> MastersOf(ClusterReading reading) =>
    [
        .. reading.Brokers.GroupBy(static broker => broker.Group).Select(static group =>
            group.FirstOrDefault(static broker => broker is { Leads: true, Answers: true })
                ?? throw new InvalidDataException($"{group.Key} has no master")),
    ];

    /// <summary>Waits until <paramref name="whyNot"/> returns null. A request that fails counts as a reason.</summary>
    public Task UntilAsync(string what, Func<ClusterReading, Task<string?>> whyNot, CancellationToken token) =>
        scope.UntilAsync(what, scope.AtLeast(ShortestLimit), () => AskAsync(whyNot, token), token);

    /// <returns>The answer of <paramref name="whyNot"/>, or why a request has failed.</returns>
    public Task<string?> AskAsync(Func<ClusterReading, Task<string?>> whyNot, CancellationToken token) =>
        ClusterReading.ReasonAsync(async () =>
        {
            var reading = await ClusterReading.BeginAsync(scope.Cluster.Resource, _connection, token).ConfigureAwait(false);
            return await whyNot(reading).ConfigureAwait(false);
        });

    /// <param name="groups">Those that a broker lists with a consumer are removed.</param>
    /// <returns>Null when no group is left.</returns>
    public async Task<string?> WhyAbsentAsync(HashSet<string> groups, CancellationToken token)
    {
        return groups.Count == 0 ? null : await AskAsync(RemoveJoinedAsync, token).ConfigureAwait(false);

        async Task<string?> RemoveJoinedAsync(ClusterReading reading)
        {
            var masters = MastersOf(reading);
            foreach (var group in groups.ToList())
            {
                var members = await Task.WhenAll(masters.Select(master =>
                    master.Call.Admin.Groups.GetConnectionsAtAsync(master.Address, group, token))).ConfigureAwait(false);
                if (members.Any(static ofMaster => ofMaster is not null)) groups.Remove(group);
            }

            return groups.Count == 0 ? null : $"no broker lists a consumer of group {string.Join(", ", groups)}";
        }
    }

    /// <returns>Null when the group has finished all messages of its topics, including retries and pops.</returns>
    public async Task<string?> WhyUnfinishedAsync(ActiveGroup group, CancellationToken token)
    {
        foreach (var topic in group.Topics)
        {
            var left = await Messages.BacklogAsync(topic, group.Name, token).ConfigureAwait(false);
            if (left.Gap is not null) return $"group {group.Name} in topic {topic}: {left.Gap}";
            if (left.Count > 0) return $"group {group.Name} hasn't finished {DoctorChecks.Count(left.Count, "message")} of topic {topic}";
        }

        return null;
    }

    /// <inheritdoc cref="UntilAsync" path="/exception"/>
    public async Task<T> ReadAsync<T>(string what, Func<List<BrokerReading>, Task<T>> readMasters, CancellationToken token)
    {
        T result = default!;
        await UntilAsync(what, async reading =>
        {
            result = await readMasters(MastersOf(reading)).ConfigureAwait(false);
            return null;
        }, token).ConfigureAwait(false);
        return result;
    }

    public async Task<bool> AcknowledgesAsync(RocketMQNodeHandle node, CancellationToken token)
    {
        var queue = new MessageQueue(TopicNames.Probe, node.Resource.Broker!.BrokerName, 0);
        var message = new RocketMQMessage(TopicNames.Probe, "failover test"u8.ToArray());
        try
        {
            var sent = await new MessageSender(_connection).SendAsync(node.Address, queue, message, token).ConfigureAwait(false);
            return sent.IsAcknowledged;
        }
        catch (Exception e) when (ClusterReading.IsFault(e))
        {
            return false;
        }
    }

    public Task KillAsync(IEnumerable<RocketMQNodeHandle> nodes) => Task.WhenAll(nodes.Select(node => node.KillAsync(scope.Stopping)));

    /// <summary>Starts the brokers that have ended, and waits until each group acknowledges messages.</summary>
    public async Task StartAllAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StartAsync(scope.Stopping))).ConfigureAwait(false);
        await UntilWritableAsync(scope.Stopping).ConfigureAwait(false);
    }

    public async Task UntilWritableAsync(CancellationToken token)
    {
        await scope.Cluster.WaitUntilHealthyAsync(token).ConfigureAwait(false);
        await scope.Cluster.UseAsync(waits => Task.WhenAll(scope.Cluster.Groups.Select(one => waits.UntilWritableAsync(one, token))), token)
            .ConfigureAwait(false);
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();
}
