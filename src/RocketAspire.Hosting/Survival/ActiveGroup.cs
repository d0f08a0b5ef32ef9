using RocketAspire.Client;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Hosting.Survival;

internal enum ConsumerKind
{
    /// <summary>No broker can ask its members, because they are behind a proxy or report nothing.</summary>
    Hidden,
    Plain,
    Broadcast,
    Ordered,
    Pop,
    Lite,
}

internal sealed class ActiveGroup(string name)
{
    public string Name => name;

    public ConsumerKind Kind { get; set; }

    /// <summary>Those of its topics that have messages of the check.</summary>
    public HashSet<string> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>The tags of each topic in which it subscribes only to some.</summary>
    public Dictionary<string, HashSet<string>> Tags { get; } = new(StringComparer.Ordinal);

    /// <summary>The ids that its members have had.</summary>
    public HashSet<string> ClientIds { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the members say how far they have finished each queue.</summary>
    public bool ReportsOffsets => Kind is ConsumerKind.Plain or ConsumerKind.Ordered or ConsumerKind.Broadcast;

    /// <summary>Why its handlers may get no message while the masters are down; null when they do.</summary>
    public string? WhyNeedsMaster => Kind switch
    {
        ConsumerKind.Hidden => "it consumes through a proxy, or its clients don't report their state",
        ConsumerKind.Ordered => "it needs the masters' queue locks",
        ConsumerKind.Pop or ConsumerKind.Lite => "it pops, which only a master serves",
        _ => null,
    };

    /// <summary>A member also moves its offset past the messages that no handler gets.</summary>
    public bool Handles(string topic, StoredMessage message) =>
        !Tags.TryGetValue(topic, out var tags) || (message.Received.Tag is { } tag && tags.Contains(tag));

    public void NoteMembers(ConsumerConnections members)
    {
        ClientIds.UnionWith(members.Connections.Select(static one => one.ClientId));
        foreach (var filter in members.Subscriptions.Where(static one => one.IsTagType && one.Tags.Count > 0))
            Tags[filter.Topic] = [.. filter.Tags];
    }

    /// <summary>Returns the state of each member that answers through this broker.</summary>
    public async Task<List<ConsumerRunningInfo>> AskMembersAsync(BrokerReading broker, ConsumerConnections? members)
    {
        List<ConsumerRunningInfo> states = [];
        foreach (var member in members?.Connections ?? [])
        {
            var fields = new GetConsumerRunningInfoRequestHeader(name, member.ClientId, false).ToExtFields();
            var request = RemotingCommand.CreateRequest(RequestCode.GetConsumerRunningInfo, fields);
            try
            {
                var answer = await broker.Call.Connection.DemandAsync(broker.Address, request, broker.Call.Token).ConfigureAwait(false);
                states.Add(ConsumerRunningInfo.Decode(answer.Body.Span));
            }
            catch (Exception e) when (ClusterReading.IsFault(e))
            {
                // Not each kind of client answers.
            }
        }

        return states;
    }
}
