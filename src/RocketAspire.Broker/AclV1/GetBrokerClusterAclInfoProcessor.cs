using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>GET_BROKER_CLUSTER_ACL_INFO (52): how often each file of rules has changed.</summary>
/// <remarks>
/// Sources: AdminBrokerProcessor and
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/GetBrokerAclConfigResponseHeader.java.
/// Without ACL Apache's broker doesn't answer at all.
/// </remarks>
internal sealed class GetBrokerClusterAclInfoProcessor(AclV1Store? acl, BrokerAddress address)
    : ImmediateProcessor(RequestCode.GetBrokerClusterAclInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (acl is null) return request.CreateResponse(ResponseCode.SystemError, AclV1Answers.NotEnabled);
        var all = new FastJsonWriter();
        var own = new FastJsonWriter();
        var version = DataVersion.Zero;
        all.StartObject();
        foreach (var file in acl.Rules.Files)
        {
            all.Key(file.Path);
            file.Version.Write(all);
            if (file.Path == acl.DefaultFile) version = file.Version;
        }

        all.EndObject();
        version.Write(own);
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("version", own.ToString());
        response.ExtFields.Add("allAclFileVersion", all.ToString());
        response.ExtFields.Add("brokerName", address.BrokerName);
        response.ExtFields.Add("brokerAddr", address.Text);
        response.ExtFields.Add("clusterName", address.ClusterName);
        return response;
    }
}
