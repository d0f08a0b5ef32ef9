using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>QUERY_SUBSCRIPTION_BY_CONSUMER (345) of 5.x: what a connected group wants of a topic.</summary>
internal sealed class QuerySubscriptionByConsumerProcessor(ConsumerGroupTable consumers)
    : ImmediateProcessor<TopicGroupRequestHeader>(RequestCode.QuerySubscriptionByConsumer)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicGroupRequestHeader header) =>
        request.CreateResponse(
            ResponseCode.Success,
            body: new SubscriptionOfGroup(
                header.Group,
                header.Topic,
                consumers.FindSubscription(header.Group, header.Topic, out _)
            ).Encode()
        );
}
