using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Popping;

/// <summary>Which queues a consumer reads, and whether it pulls or pops them.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/QueryAssignmentProcessor.java
/// </remarks>
internal sealed class AssignmentRequests(
    RequestModeTable modes, TableFile file, TopicQueues queues, ConsumerGroupTable consumers, LiveOptions liveOptions)
{
    /// <summary>
    /// QUERY_ASSIGNMENT (400): the broker shares out the queues of all brokers among a group's consumers, and says whether to pull or to
    /// pop them.
    /// </summary>
    public async ValueTask<RemotingCommand?> AssignAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        try
        {
            var query = QueryAssignmentBody.Decode(request.Body.Span);
            var mode = modes.Get(query.Topic, query.ConsumerGroup);
            var all = await queues.GetAsync(query.Topic, cancellationToken).ConfigureAwait(false);
            var own = all is null ? null : Allocate(query, mode, all);
            var answer = new QueryAssignmentAnswer(own?.ConvertAll(queue => new QueueAssignment(queue, mode.Mode)));
            return request.CreateResponse(ResponseCode.Success, body: answer.Encode());
        }
        catch (FastJsonException e)
        {
            return request.CreateResponse(ResponseCode.SystemError, "the body can't be read: " + e.Message);
        }
    }

    /// <summary>SET_MESSAGE_REQUEST_MODE (401): a group pulls or pops a topic from now on; answered when it is on disk.</summary>
    public async ValueTask<RemotingCommand?> SetModeAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (liveOptions.IsSlave) return request.CreateResponse(ResponseCode.SystemError, Refusal.SlaveRemark);
        if (request.Read(MessageRequestMode.Decode, out var mode) is { } unreadable) return unreadable;
        if (PopTopics.IsRetry(mode.Topic))
            return request.CreateResponse(ResponseCode.NoPermission, "retry topic is not allowed to set mode");
        modes.Set(mode);
        await file.SaveAsync().ConfigureAwait(false);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>Null when it can't be told: the consumer then keeps what it has.</summary>
    private List<MessageQueue>? Allocate(QueryAssignmentBody query, MessageRequestMode mode, IReadOnlyList<MessageQueue> all)
    {
        if (query.MessageModel == "BROADCASTING" || !liveOptions.Current.Pop.ServerLoadBalancerEnable) return [.. all];
        var clients = consumers.ClientIds(query.ConsumerGroup);
        if (clients.Count == 0) return null;
        clients.Sort(StringComparer.Ordinal);
        return mode.Mode == MessageRequestMode.Pop
            ? QueueAllocation.AllocateForPop(query.StrategyName, query.ClientId, all, clients, mode.PopShareQueueNum)
            : QueueAllocation.Allocate(query.StrategyName, query.ClientId, all, clients);
    }
}
