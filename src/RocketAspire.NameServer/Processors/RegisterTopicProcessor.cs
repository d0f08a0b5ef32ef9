using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

/// <summary>REGISTER_TOPIC_IN_NAMESRV (217): a topic on groups that are known here.</summary>
internal sealed class RegisterTopicProcessor(RouteTable routes) : ImmediateProcessor(RequestCode.RegisterTopicInNamesrv)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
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
}
