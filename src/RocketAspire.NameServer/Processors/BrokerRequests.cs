using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.NameServer.Processors;

/// <summary>The requests about brokers that have registered.</summary>
internal sealed class BrokerRequests(RouteTable routes)
{
    public RemotingCommand Heartbeat(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (address, cluster) = (fields.Text("brokerAddr"), fields.Text("clusterName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        routes.Touch(cluster, address);
        return Answers.Ok(request);
    }

    /// <summary>QUERY_DATA_VERSION (322): has the broker changed since it registered? Counts as a sign of life.</summary>
    public RemotingCommand QueryDataVersion(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (address, cluster) = (fields.Text("brokerAddr"), fields.Text("clusterName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        DataVersion asked;
        try
        {
            asked = DataVersion.Decode(request.Body.Span);
        }
        catch (FastJsonException e)
        {
            return Answers.Refused(request, "the body can't be read: " + e.Message);
        }

        var known = routes.Touch(cluster, address);
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("changed", known is null || known != asked);
        if (known is not null) answer.Body = known.Encode();
        return answer;
    }

    public RemotingCommand Unregister(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (name, address, cluster) = (fields.Text("brokerName"), fields.Text("brokerAddr"), fields.Text("clusterName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        routes.Unregister(cluster, address, name);
        return Answers.Ok(request);
    }

    public RemotingCommand GetMembers(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (cluster, name) = (fields.Text("clusterName"), fields.Text("brokerName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        return Answers.Ok(request, routes.Members(cluster, name).Encode(Answers.WantsStandardJson(request)));
    }

    public RemotingCommand GetClusters(RemotingCommand request) =>
        Answers.Ok(request, routes.Clusters().Encode(Answers.WantsStandardJson(request)));

    /// <summary>WIPE_WRITE_PERM_OF_BROKER (205) and ADD_WRITE_PERM_OF_BROKER (327): producers stop or resume using a group.</summary>
    public RemotingCommand ChangeWritePerm(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var name = fields.Text("brokerName");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        var wipe = request.Code == RequestCode.WipeWritePermOfBroker;
        var count = routes.SetWritable(name, !wipe);
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add(wipe ? "wipeTopicCount" : "addTopicCount", count);
        return answer;
    }
}
