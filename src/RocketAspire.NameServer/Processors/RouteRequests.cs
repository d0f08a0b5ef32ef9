using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.NameServer.Processors;

/// <summary>The requests about topics and their routes.</summary>
internal sealed class RouteRequests(RouteTable routes, KvConfigTable kv, SettingsTable settings)
{
    private static bool IsForUsers(string topic) => topic is not (TopicNames.Probe or TopicNames.TermMarker or TopicNames.Metadata);

    public RemotingCommand GetRoute(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var topic = fields.Text("topic");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        if (routes.FindRoute(topic) is not { } route)
        {
            return request.CreateResponse(
                ResponseCode.TopicNotExist,
                $"No topic route info in name server for the topic: {topic}{FaqHint.Text}"
            );
        }
        if (settings.Current.OrderMessageEnable) route = route with { OrderTopicConf = kv.Get(KvConfigTable.OrderTopicConfig, topic) };
        if (Zone.Of(request.ExtFields) is { } zone) route = Zone.Filter(route, zone);
        return Answers.Ok(request, route.Encode(Answers.WantsStandardJson(request)));
    }

    /// <summary>REGISTER_TOPIC_IN_NAMESRV (217): a topic on groups that are known here.</summary>
    public RemotingCommand Register(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var topic = fields.Text("topic");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        try
        {
            routes.RegisterTopic(topic, TopicRouteData.Decode(request.Body.Span).QueueDatas);
        }
        catch (FastJsonException e)
        {
            return Answers.Refused(request, "the body can't be read: " + e.Message);
        }

        return Answers.Ok(request);
    }

    public RemotingCommand Delete(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var topic = fields.Text("topic");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        routes.DeleteTopic(topic, fields.TextOrNull("clusterName"));
        return Answers.Ok(request);
    }

    /// <summary>GET_ALL_TOPIC_LIST_FROM_NAMESERVER (206), without the topics that only our own nodes use.</summary>
    public RemotingCommand ListAll(RemotingCommand request)
    {
        if (!settings.Current.EnableAllTopicList) return Answers.Refused(request, "disable");
        return Answers.Ok(request, new TopicList([.. routes.TopicNames().Where(IsForUsers)]).Encode());
    }

    public RemotingCommand ListOfCluster(RemotingCommand request)
    {
        if (!settings.Current.EnableTopicList) return Answers.Refused(request, "disable");
        var fields = new HeaderReader(request.ExtFields);
        var cluster = fields.Text("cluster");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        return Answers.Ok(request, new TopicList([.. routes.TopicsOfCluster(cluster).Where(IsForUsers)]).Encode());
    }

    /// <summary>GET_SYSTEM_TOPIC_LIST_FROM_NS (304): names of clusters and groups are topics, and one broker to ask for the rest.</summary>
    public RemotingCommand ListSystem(RemotingCommand request)
    {
        var clusters = routes.Clusters();
        string[] topics = [.. clusters.ClusterAddrTable.SelectMany(static entry => entry.Value.Prepend(entry.Key))];
        var broker = clusters.BrokerAddrTable.Values.Select(static group => group.BrokerAddrs.Values.FirstOrDefault()).FirstOrDefault();
        return Answers.Ok(request, new TopicList(topics, broker).Encode());
    }

    /// <summary>
    /// GET_UNIT_TOPIC_LIST (311), GET_HAS_UNIT_SUB_TOPIC_LIST (312) and GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST (313): topics by system flag.
    /// </summary>
    public RemotingCommand ListByFlag(RemotingCommand request, Func<int, bool> condition)
    {
        if (!settings.Current.EnableTopicList) return Answers.Refused(request, "disable");
        return Answers.Ok(request, new TopicList(routes.TopicsWith(queue => condition(queue.TopicSysFlag))).Encode());
    }
}
