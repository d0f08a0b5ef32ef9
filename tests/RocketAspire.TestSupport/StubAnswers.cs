using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.TestSupport;

internal static class StubAnswers
{
    /// <param name="groups">Each broker group with the addresses of its nodes by id.</param>
    public static TopicRouteData Route(int queues, params IEnumerable<(string Name, Dictionary<long, string> Nodes)> groups) => new()
    {
        QueueDatas =
            [.. groups.Select(one => new QueueData { BrokerName = one.Name, ReadQueueNums = queues, WriteQueueNums = queues, Perm = 6 })],
        BrokerDatas =
            [.. groups.Select(static one => new BrokerData { Cluster = "c", BrokerName = one.Name, BrokerAddrs = new(one.Nodes) })],
    };

    /// <summary>A name server that has this route for each topic.</summary>
    public static Task<string> ServeRoutesAsync(this StubCluster cluster, Func<TopicRouteData> route) =>
        cluster.ServeAsync((RequestCode.GetRouteinfoByTopic, request => request.CreateResponse(0, body: route().Encode(quoteKeys: false))));

    /// <summary>The answer to a question for an offset.</summary>
    public static RemotingCommand Offset(this RemotingCommand request, long offset)
    {
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("offset", offset);
        return answer;
    }

    /// <summary>The answer of a broker that has stored a message.</summary>
    public static RemotingCommand Stored(this RemotingCommand request, int code = ResponseCode.Success)
    {
        var answer = request.CreateResponse(code);
        answer.ExtFields["msgId"] = "7F00000100002A9F0000000000000000";
        answer.ExtFields["queueId"] = "0";
        answer.ExtFields["queueOffset"] = "0";
        return answer;
    }
}
