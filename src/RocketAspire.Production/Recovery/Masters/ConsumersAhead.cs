using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Platform;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Production.Recovery.Masters;

/// <summary>
/// The groups that have read messages which only a lost master had. A running consumer keeps its position in memory, and would skip the
/// new messages that get these offsets.
/// </summary>
/// <param name="Ends">The end of each queue that a group has passed.</param>
/// <param name="Clients">The running consumers of these groups.</param>
/// <param name="Since">All new messages are stored after this time.</param>
internal sealed record ConsumersAhead(
    string BrokerGroup, IReadOnlyDictionary<OffsetKey, long> Ends, ILookup<string, string> Clients, DateTimeOffset Since)
{
    private IEnumerable<(string Group, string Topic)> Running =>
        Ends.Keys.Where(key => Clients.Contains(key.Group)).Select(static key => (key.Group, key.Topic)).Distinct();

    /// <param name="lowered">The offsets that were beyond their queues in the copied files.</param>
    public static async Task<ConsumersAhead> FindAsync(
        RocketMQConnection connection, RunningNode slave, SurvivingLog log, Dictionary<OffsetKey, long> lowered, CancellationToken token)
    {
        var offsets = await new BrokerQueries(connection, token).OffsetsAsync(slave.Address);
        var beyond = await log.EndsBeforeAsync(offsets);
        var ends = beyond.Where(static one => one.Key.IsOfApplication).Union(lowered).ToDictionary();
        var groups = ends.Keys.Select(static key => key.Group).Distinct();
        var clients = await FewAtATime.SelectAsync(groups, ClientsOfAsync, token);
        var byGroup = clients.SelectMany(static all => all).ToLookup(static one => one.Group, static one => one.Id);
        return new(slave.Node.Group!, ends, byGroup, log.LastStoredAt ?? DateTimeOffset.UnixEpoch);

        async Task<List<(string Group, string Id)>> ClientsOfAsync(string group)
        {
            var fields = new ConsumerGroupRequestHeader(group).ToExtFields();
            var request = RemotingCommand.CreateRequest(RequestCode.GetConsumerConnectionList, fields);
            var answer = await connection.AskAsync(slave.Address, request, token);
            if (answer.Code != ResponseCode.Success) return [];
            return [.. ConsumerConnections.Decode(answer.Body.Span).Connections.Select(client => (group, client.ClientId))];
        }
    }

    /// <summary>What the user must run when <see cref="MoveBackAsync"/> hasn't. A second recovery can't tell that any more.</summary>
    public IEnumerable<string> Commands() =>
        from end in Ends
        where Clients.Contains(end.Key.Group)
        select $"if {end.Key.Group} was running and wasn't moved back, stop it once {BrokerGroup} has a master, and run: rocketmq offset "
            + $"set {Shell.Word(end.Key.Group)} {Shell.Word(end.Key.Topic)} --broker {BrokerGroup} --queue {end.Key.Queue} "
            + $"--offset {end.Value}";

    public IEnumerable<string> Warnings() => Clients.Select(group =>
        $"the consumers of {group.Key} are beyond the end of {BrokerGroup} and must restart: {string.Join(", ", group)}; best stop them "
        + $"until the recovery ends; otherwise it moves the group back to {Since:u}");

    /// <summary>Moves each running group back to the first new message. RocketMQ 4 reaches only clients that know the new master.</summary>
    public async Task MoveBackAsync(RocketMQAdmin admin, string master, Action<string> say, CancellationToken token)
    {
        foreach (var (group, topic) in Running)
        {
            await new OffsetReset(admin.Calls, topic, group, Since, maySkip: false).RunAsync(master, token);
            say($"moved {group} back to {Since:u} in the queues of {topic} on {BrokerGroup}");
        }
    }
}
