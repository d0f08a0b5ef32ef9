using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

/// <summary>
/// GET_UNIT_TOPIC_LIST (311), GET_HAS_UNIT_SUB_TOPIC_LIST (312) and GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST (313): topics by system flag.
/// </summary>
internal sealed class GetUnitTopicListProcessor(int code, RouteTable routes, SettingsTable settings, Func<int, bool> condition)
    : ImmediateProcessor(code)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (!settings.Current.EnableTopicList) return Answers.Refused(request, "disable");
        return Answers.Ok(request, new TopicList(routes.TopicsWith(queue => condition(queue.TopicSysFlag))).Encode());
    }
}
