using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetRouteInfoProcessor(RouteTable routes, KvConfigTable kv, SettingsTable settings)
    : ImmediateProcessor(RequestCode.GetRouteinfoByTopic)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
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
}
