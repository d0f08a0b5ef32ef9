using System.Collections.Frozen;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>What a request touches, and what it does with it. Every account may send requests that aren't here.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/auth/src/main/java/org/apache/rocketmq/auth/authorization/builder/DefaultAuthorizationContextBuilder.java
/// and the annotations of its request headers. Apache's 5.3.3 asks nothing for lite pulls, batches of acknowledgements, and most requests
/// that
/// change a broker or its groups; here these need what their like need, or <c>Update</c> on the cluster.
/// </remarks>
internal static class AclV2Requirements
{
    private const AclV2Actions SubOrGet = AclV2Actions.Sub | AclV2Actions.Get;
    private const AclV2Actions SubOrUpdate = AclV2Actions.Sub | AclV2Actions.Update;

    /// <summary>Header fields that name resources.</summary>
    private static readonly FrozenDictionary<int, (AclV2Actions Actions, string? Topic, string? Group)> Named = new Dictionary<
        int,
        (AclV2Actions, string?, string?)
    >
    {
        [RequestCode.RecallMessage] = (AclV2Actions.Pub, "topic", null),
        [RequestCode.EndTransaction] = (AclV2Actions.Pub, "topic", null),
        [RequestCode.ConsumerSendMsgBack] = (AclV2Actions.Sub, null, "group"),
        [RequestCode.PullMessage] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.LitePullMessage] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.PopMessage] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.PopLiteMessage] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.PeekMessage] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.AckMessage] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.ChangeMessageInvisibletime] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.Notification] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.PollingInfo] = (AclV2Actions.Get, "topic", "consumerGroup"),
        [RequestCode.UnregisterClient] = (AclV2Actions.Sub, null, "consumerGroup"),
        [RequestCode.QueryMessage] = (SubOrGet, "topic", null),
        [RequestCode.GetConsumerListByGroup] = (SubOrGet, null, "consumerGroup"),
        [RequestCode.QueryConsumerOffset] = (SubOrGet, "topic", "consumerGroup"),
        [RequestCode.UpdateConsumerOffset] = (SubOrUpdate, "topic", "consumerGroup"),
        [RequestCode.ConsumeMessageDirectly] = (AclV2Actions.Sub, "topic", "consumerGroup"),
        [RequestCode.SearchOffsetByTimestamp] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetMaxOffset] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetMinOffset] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetEarliestMsgStoretime] = (AclV2Actions.Get, "topic", null),
        [RequestCode.ViewMessageById] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetTopicStatsInfo] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetTopicConfig] = (AclV2Actions.Get, "topic", null),
        [RequestCode.QueryTopicConsumeByWho] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetConsumeStats] = (AclV2Actions.Get, "topic", "consumerGroup"),
        [RequestCode.QueryConsumeQueue] = (AclV2Actions.Get, "topic", "consumerGroup"),
        [RequestCode.InvokeBrokerToGetConsumerStatus] = (AclV2Actions.Get, "topic", "group"),
        [RequestCode.QueryConsumeTimeSpan] = (AclV2Actions.Get, "topic", "group"),
        [RequestCode.QuerySubscriptionByConsumer] = (AclV2Actions.Get, "topic", "group"),
        [RequestCode.QueryTopicsByConsumer] = (AclV2Actions.Get, null, "group"),
        [RequestCode.GetSubscriptiongroupConfig] = (AclV2Actions.Get, null, "group"),
        [RequestCode.GetConsumerConnectionList] = (AclV2Actions.Get, null, "consumerGroup"),
        [RequestCode.GetConsumerRunningInfo] = (AclV2Actions.Get, null, "consumerGroup"),
        [RequestCode.QueryCorrectionOffset] = (AclV2Actions.Get, "topic", "compareGroup"),
        [RequestCode.UpdateAndCreateTopic] = (AclV2Actions.Create, "topic", null),
        [RequestCode.DeleteTopicInBroker] = (AclV2Actions.Delete, "topic", null),
        [RequestCode.DeleteSubscriptiongroup] = (AclV2Actions.Delete, null, "groupName"),
        [RequestCode.GetParentTopicInfo] = (AclV2Actions.Get, "topic", null),
        [RequestCode.GetLiteTopicInfo] = (AclV2Actions.Get, "parentTopic", null),
        [RequestCode.GetLiteClientInfo] = (AclV2Actions.Get, "parentTopic", "group"),
        [RequestCode.GetLiteGroupInfo] = (AclV2Actions.Get, null, "group"),
        [RequestCode.TriggerLiteDispatch] = (AclV2Actions.Update, null, "group"),
        [RequestCode.InvokeBrokerToResetOffset] = (AclV2Actions.Update, "topic", "group"),
        [RequestCode.CloneGroupOffset] = (AclV2Actions.Update, "topic", "destGroup"),
        [RequestCode.ResumeCheckHalfMessage] = (AclV2Actions.Update, "topic", null),
    }.ToFrozenDictionary();

    private static readonly FrozenSet<int> ReadCluster = FrozenSet.Create(
        RequestCode.GetProducerConnectionList,
        RequestCode.GetAllProducerInfo,
        RequestCode.ViewBrokerStatsData,
        RequestCode.GetBrokerConsumeStats,
        RequestCode.GetBrokerLiteInfo,
        RequestCode.AuthGetUser,
        RequestCode.AuthListUser,
        RequestCode.AuthGetAcl,
        RequestCode.AuthListAcl
    );

    private static readonly FrozenSet<int> ChangeCluster = FrozenSet.Create(
        RequestCode.AuthCreateUser,
        RequestCode.AuthUpdateUser,
        RequestCode.AuthDeleteUser,
        RequestCode.AuthCreateAcl,
        RequestCode.AuthUpdateAcl,
        RequestCode.AuthDeleteAcl,
        RequestCode.UpdateBrokerConfig,
        RequestCode.CleanExpiredConsumequeue,
        RequestCode.CleanUnusedTopic,
        RequestCode.DeleteExpiredCommitlog,
        RequestCode.UpdateColdDataFlowCtrConfig,
        RequestCode.RemoveColdDataFlowCtrConfig,
        RequestCode.UpdateAndCreateAclConfig,
        RequestCode.DeleteAclConfig,
        RequestCode.UpdateGlobalWhiteAddrsConfig,
        RequestCode.ListAccounts,
        RequestCode.ProxiedConsumers,
        RequestCode.ControllerElectMaster,
        RequestCode.ReplicationHandshake,
        RequestCode.ReplicationMetadataPush,
        RequestCode.ReplicationCopyBack
    );

    /// <summary>
    /// Whether this is a request between our nodes. These can change the log or speak for other clients, so they always need a super user.
    /// </summary>
    public static bool OfNodes(int code) =>
        code
            is RequestCode.ProxiedConsumers
                or RequestCode.ReplicationHandshake
                or RequestCode.ReplicationMetadataPush
                or RequestCode.ReplicationCopyBack;

    /// <exception cref="FastJsonException">A body that names resources can't be read.</exception>
    public static List<AclV2Requirement> Of(RemotingCommand request, string cluster)
    {
        var needs = new List<AclV2Requirement>(2);
        var fields = request.ExtFields;
        if (Named.TryGetValue(request.Code, out var named))
        {
            TopicAndGroup(
                needs,
                named.Topic is null ? null : fields[named.Topic],
                named.Group is null ? null : fields[named.Group],
                named.Actions
            );
            if (request.Code == RequestCode.GetConsumeStats)
            {
                var topics = GetConsumeStatsRequestHeader.TopicsIn(fields["topicList"]);
                foreach (var topic in topics) TopicAndGroup(needs, topic, null, AclV2Actions.Get);
            }

            if (request.Code == RequestCode.QueryCorrectionOffset)
                Groups(needs, fields["filterGroups"]?.Split(',', StringSplitOptions.RemoveEmptyEntries), AclV2Actions.Get);
        }
        else if (ReadCluster.Contains(request.Code))
        {
            needs.Add(new(AclV2Resource.Cluster(cluster), AclV2Actions.Get));
        }
        else if (ChangeCluster.Contains(request.Code))
        {
            needs.Add(new(AclV2Resource.Cluster(cluster), AclV2Actions.Update));
        }
        else if (request.Code == RequestCode.SendMessage)
        {
            Send(needs, fields["topic"]);
        }
        else if (request.Code is RequestCode.SendMessageV2 or RequestCode.SendBatchMessage)
        {
            Send(needs, fields["b"]);
        }
        else
        {
            InBody(needs, request);
        }
        return needs;
    }

    /// <summary>
    /// The further group that Apache's broker checks for a retry topic: the producer group of a send, and for a popped message the
    /// topic's name without its prefix. Null for other requests.
    /// </summary>
    public static AclV2Resource? GroupOfRetry(RemotingCommand request, ReleaseRules rules)
    {
        var (topic, group) = request.Code switch
        {
            RequestCode.SendMessageV2 or RequestCode.SendBatchMessage when rules.ChecksProducerOfRetries =>
                (request.ExtFields["b"], request.ExtFields["a"]),
            RequestCode.AckMessage or RequestCode.ChangeMessageInvisibletime when rules.ChecksGroupsOfRetries =>
                (request.ExtFields["topic"], request.ExtFields["topic"]),
            _ => default,
        };
        return topic is not null && PopTopics.IsRetry(topic) && !string.IsNullOrWhiteSpace(group) ? AclV2Resource.Group(group) : null;
    }

    private static void InBody(List<AclV2Requirement> needs, RemotingCommand request)
    {
        var body = request.Body.Span;
        switch (request.Code)
        {
            case RequestCode.HeartBeat:
                foreach (var consumer in HeartbeatData.Decode(body).Consumers)
                {
                    TopicAndGroup(needs, null, consumer.GroupName, AclV2Actions.Sub);
                    foreach (var subscription in consumer.Subscriptions)
                        TopicAndGroup(needs, subscription.Topic, consumer.GroupName, AclV2Actions.Sub);
                }

                break;
            case RequestCode.LockBatchMq or RequestCode.UnlockBatchMq:
                var locked = LockBatchBody.Decode(body);
                TopicAndGroup(needs, null, locked.ConsumerGroup, AclV2Actions.Sub);
                foreach (var queue in locked.Queues) TopicAndGroup(needs, queue.Topic, locked.ConsumerGroup, AclV2Actions.Sub);
                break;
            case RequestCode.BatchAckMessage:
                // The normal topic, also of messages in the group's retry topic.
                foreach (var ack in BatchAckBody.Decode(body).Acks) TopicAndGroup(needs, ack.Topic, ack.Group, AclV2Actions.Sub);
                break;
            case RequestCode.LiteSubscriptionCtl:
                foreach (var change in LiteSubscriptionsBody.Decode(body).Changes)
                    TopicAndGroup(needs, change.Topic, change.Group, AclV2Actions.Sub);
                break;
            case RequestCode.DeleteTopicInBrokerList:
                foreach (var topic in TopicList.Decode(body).Topics) TopicAndGroup(needs, topic, null, AclV2Actions.Delete);
                break;
            case RequestCode.DeleteSubscriptiongroupList:
                Groups(needs, [.. GroupDeletionList.Decode(body).Groups], AclV2Actions.Delete);
                break;
            case RequestCode.UpdateAndCreateTopicList:
                foreach (var topic in FastJson.Parse(body)["topicConfigList"].Items)
                    TopicAndGroup(needs, topic["topicName"].AsString() ?? "", null, AclV2Actions.Create);
                break;
            case RequestCode.UpdateAndCreateSubscriptiongroup:
                Groups(needs, [FastJson.Parse(body)["groupName"].AsString() ?? ""], AclV2Actions.Create);
                break;
            case RequestCode.UpdateAndCreateSubscriptiongroupList:
                foreach (var group in FastJson.Parse(body)["groupConfigList"].Items)
                    Groups(needs, [group["groupName"].AsString() ?? ""], AclV2Actions.Create);
                break;
            case RequestCode.SetMessageRequestMode:
                Groups(needs, [FastJson.Parse(body)["consumerGroup"].AsString() ?? ""], AclV2Actions.Update);
                break;
        }
    }

    /// <summary>Clients of 4.x return a failed message by sending it to the retry topic, so the group's permission applies.</summary>
    private static void Send(List<AclV2Requirement> needs, string? topic) =>
        needs.Add(
            topic is not null && PopTopics.IsRetry(topic)
                ? new(AclV2Resource.Group(topic), AclV2Actions.Sub)
                : new(AclV2Resource.Topic(topic ?? ""), AclV2Actions.Pub)
        );

    private static void Groups(List<AclV2Requirement> needs, string[]? groups, AclV2Actions actions)
    {
        foreach (var group in groups ?? []) needs.Add(new(AclV2Resource.Group(group), actions));
    }

    private static void TopicAndGroup(List<AclV2Requirement> needs, string? topic, string? group, AclV2Actions actions)
    {
        if (!string.IsNullOrEmpty(group)) Add(needs, new(AclV2Resource.Group(group), actions));
        if (string.IsNullOrEmpty(topic)) return;
        // A group's retry topic is the group's; the one that it pops from has the normal topic's name in it.
        var normal = string.IsNullOrEmpty(group) ? topic : PopTopics.Normal(topic, group);
        Add(needs, new(PopTopics.IsRetry(normal) ? AclV2Resource.Group(normal) : AclV2Resource.Topic(normal), actions));
    }

    private static void Add(List<AclV2Requirement> needs, AclV2Requirement need)
    {
        if (!needs.Contains(need)) needs.Add(need);
    }
}
