using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetTopicsByClusterProcessor(RouteTable routes, SettingsTable settings)
    : ImmediateProcessor(RequestCode.GetTopicsByCluster)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (!settings.Current.EnableTopicList) return Answers.Refused(request, "disable");
        var fields = new HeaderReader(request.ExtFields);
        var cluster = fields.Text("cluster");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        return Answers.Ok(request, new TopicList([.. routes.TopicsOfCluster(cluster).Where(GetAllTopicListProcessor.IsForUsers)]).Encode());
    }
}
