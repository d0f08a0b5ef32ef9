using RocketAspire.Broker;
using RocketAspire.Broker.Clients;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Faults.Deliveries;

internal sealed record DeliveringBroker(EmbeddedBroker Node, IRequestProcessor SendBack)
{
    public string Name => Node.Address.BrokerName;

    /// <summary>Null for a tool that reads messages.</summary>
    public ClientInfo? Member(string group, RemotingConnection connection) =>
        Node.Consumers.Clients(group).Find(client => client.Connection == connection);
}

internal sealed class PullFaults(IDeliveryPlan plan)
{
    private static readonly TimeSpan QueueDelay = TimeSpan.FromMilliseconds(200);

    public Rewinds Rewinds { get; } = new(plan);

    public Takeovers Takeovers { get; } = new(plan);

    public async Task<RemotingCommand> FilterAsync(
        DeliveringBroker broker, RemotingConnection connection, RemotingCommand request, RemotingCommand response)
    {
        var group = request.ExtFields["consumerGroup"]!;
        if (broker.Member(group, connection) is not { } member) return response;
        var deliveries = MessageRecordCodec.DecodeAll(response.Body)
            .ConvertAll(record => new OutgoingDelivery(group, OriginOf(record), record, IsPop: false));
        if (deliveries.Count == 0) return response;
        var kept = await ReorderAsync(broker, member, deliveries).ConfigureAwait(false);
        if (kept.Count == 0) return WithoutMessages(request, response);
        if (kept.Count < deliveries.Count) response.Body = Select(response.Body, deliveries, kept);
        await ShareAsync(broker, member, kept).ConfigureAwait(false);
        Takeovers.Note(member.ClientId, broker.Name, kept);
        kept.ForEach(plan.Delivered);
        if (kept.FindAll(one => plan.Takes(DeliveryFault.Redelivery, one)) is { Count: > 0 } again)
            Rewinds.Add(broker.Name, member.LastHeartbeat?.MessageModel == "BROADCASTING" ? connection : null, again);
        return response;
    }

    private static string OriginOf(MessageRecord record) =>
        (PopTopics.IsRetry(record.Topic) ? MessageProperties.Get(record.Properties.Span, MessageProperties.RetryTopic) : null)
        ?? record.Topic;

    /// <summary>Null when the member consumes in order, or doesn't say.</summary>
    private static async Task<ConsumerRunningInfo?> IfUnorderedAsync(ClientInfo member, string group)
    {
        var info = await ConsumerInquiry.AskAsync(member.Connection, group, member.ClientId, MemberProgress.AnswerTimeout)
            .ConfigureAwait(false);
        return info?.Properties.GetValueOrDefault("PROP_CONSUMEORDERLY") == "false" ? info : null;
    }

    /// <summary>
    /// Returns the messages that stay in the answer. A message leaves it only after its copy is in the group's retry topic, so no crash
    /// loses it. Other consumers get the whole queue later.
    /// </summary>
    private async Task<List<OutgoingDelivery>> ReorderAsync(DeliveringBroker broker, ClientInfo member, List<OutgoingDelivery> deliveries)
    {
        var late = deliveries.FindAll(one => plan.Takes(DeliveryFault.Reordering, one));
        if (late is not [{ Group: var group, Record.QueueId: var queueId }, ..]) return deliveries;
        var info = await IfUnorderedAsync(member, group).ConfigureAwait(false);
        if (info?.Subscriptions.Any(found => found.Topic == TopicNames.Retry(group)) != true
            || broker.Node.Tables.Groups.Peek(group) is not { RetryQueueNums: > 0 })
        {
            await Task.Delay(QueueDelay).ConfigureAwait(false);
            foreach (var one in late) plan.Fired(DeliveryFault.Reordering, one, $"group {group} gets queue {queueId} later than others");
            return deliveries;
        }

        var kept = deliveries.ToList();
        foreach (var one in late)
        {
            var header = new ConsumerSendMsgBackRequestHeader
            {
                Offset = one.Record.PhysicalOffset,
                Group = group,
                DelayLevel = 1,
                OriginTopic = one.Topic,
                MaxReconsumeTimes = int.MaxValue,
            };
            var sendBack = RemotingCommand.CreateRequest(RequestCode.ConsumerSendMsgBack, header.ToExtFields());
            var answer = await broker.SendBack.ProcessAsync(member.Connection, sendBack, CancellationToken.None).ConfigureAwait(false);
            if (answer?.Code != ResponseCode.Success) continue;
            kept.Remove(one);
            plan.Fired(DeliveryFault.Reordering, one, $"group {group} gets it as a retry, after later messages");
        }

        return kept;
    }

    private async Task ShareAsync(DeliveringBroker broker, ClientInfo member, List<OutgoingDelivery> deliveries)
    {
        var group = deliveries[0].Group;
        if (Takeovers.IsAlone(group, member.ClientId) || member.LastHeartbeat?.MessageModel == "BROADCASTING") return;
        if (broker.Node.Consumers.Clients(group).Find(client => client.ClientId != member.ClientId) is not { } other) return;
        if (!deliveries.Exists(one => plan.HasLeft(DeliveryFault.TwoInstances, one))) return;
        // The lock of an ordered queue keeps the other member out.
        if (await IfUnorderedAsync(member, group).ConfigureAwait(false) is not { } info) return;
        if (HasGivenUp(info, new(deliveries[0].Record.Topic, broker.Name, deliveries[0].Record.QueueId))) return;
        if (deliveries.Find(one => plan.Takes(DeliveryFault.TwoInstances, one)) is { } shared)
            await Takeovers.BeginAsync(member.ClientId, other, broker.Name, shared).ConfigureAwait(false);
    }

    /// <summary>Such a member still gets the answer to its held pull, and drops it. Only push consumers list their queues.</summary>
    private static bool HasGivenUp(ConsumerRunningInfo member, MessageQueue queue) =>
        member.Properties.GetValueOrDefault("PROP_CONSUME_TYPE") == "CONSUME_PASSIVELY"
        && !member.Queues.Any(one => one.Key == queue && !one.Value.Droped);

    private static RemotingCommand WithoutMessages(RemotingCommand request, RemotingCommand response)
    {
        var empty = request.CreateResponse(ResponseCode.PullRetryImmediately, "NO_MATCHED_MESSAGE");
        foreach (var (key, value) in response.ExtFields) empty.ExtFields.Add(key, value);
        return empty;
    }

    private static byte[] Select(ReadOnlyMemory<byte> body, List<OutgoingDelivery> all, List<OutgoingDelivery> kept)
    {
        var selected = new byte[kept.Sum(static one => one.Record.TotalSize)];
        var at = 0;
        foreach (var one in all)
        {
            var size = one.Record.TotalSize;
            if (kept.Contains(one))
            {
                body[..size].CopyTo(selected.AsMemory(at));
                at += size;
            }

            body = body[size..];
        }

        return selected;
    }
}
