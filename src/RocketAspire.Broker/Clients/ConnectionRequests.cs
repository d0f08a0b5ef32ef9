using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>Which producers and consumers are connected, and what they subscribe to.</summary>
internal sealed class ConnectionRequests(ProducerTable producers, ConsumerGroupTable consumers, TimeProvider time)
{
    /// <summary>GET_CONSUMER_LIST_BY_GROUP (38): the clients among which a group's queues are shared out.</summary>
    public RemotingCommand GetConsumerIds(RemotingCommand request, ConsumerGroupRequestHeader header)
    {
        var ids = consumers.ClientIds(header.ConsumerGroup);
        return ids.Count > 0
            ? request.CreateResponse(ResponseCode.Success, body: new ConsumerIdList(ids).Encode())
            : request.CreateResponse(ResponseCode.SystemError, $"no consumer for this group, {header.ConsumerGroup}");
    }

    public RemotingCommand GetConsumers(RemotingCommand request, ConsumerGroupRequestHeader header)
    {
        return consumers.Describe(header.ConsumerGroup) is { } connections
            ? request.CreateResponse(ResponseCode.Success, body: connections.Encode())
            : request.CreateResponse(ResponseCode.ConsumerNotOnline, $"the consumer group[{header.ConsumerGroup}] not online");
    }

    /// <summary>QUERY_SUBSCRIPTION_BY_CONSUMER (345) of 5.x: what a connected group wants of a topic.</summary>
    public RemotingCommand GetSubscription(RemotingCommand request, TopicGroupRequestHeader header) =>
        request.CreateResponse(
            ResponseCode.Success,
            body: new SubscriptionOfGroup(
                header.Group,
                header.Topic,
                consumers.FindSubscription(header.Group, header.Topic, out _)
            ).Encode()
        );

    public RemotingCommand GetProducers(RemotingCommand request, GetProducerConnectionListRequestHeader header)
    {
        return producers.Find(header.ProducerGroup) is { } clients
            ? request.CreateResponse(
                ResponseCode.Success,
                body: new ProducerConnections(clients.ConvertAll(static client => client.Describe())).Encode()
            )
            : request.CreateResponse(ResponseCode.SystemError, $"the producer group[{header.ProducerGroup}] not exist");
    }

    public RemotingCommand GetAllProducers(RemotingCommand request)
    {
        var groups = new SortedDictionary<string, IReadOnlyList<ProducerInfo>>(StringComparer.Ordinal);
        foreach (var (group, clients) in producers.All()) groups[group] = clients.ConvertAll(Describe);
        return request.CreateResponse(ResponseCode.Success, body: new ProducerTableInfo(groups).Encode());
    }

    private ProducerInfo Describe(ClientInfo client)
    {
        var described = client.Describe();
        var seenAt = time.GetUtcNow() - time.GetElapsedTime(client.SeenAt);
        return new(
            client.ClientId,
            // Apache writes the address as Java does.
            "/" + described.ClientAddr,
            described.Language,
            described.Version,
            seenAt.ToUnixTimeMilliseconds()
        );
    }
}
