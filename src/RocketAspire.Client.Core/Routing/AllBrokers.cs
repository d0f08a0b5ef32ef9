using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Routing;

/// <summary>Finds the brokers to ask about a topic that doesn't exist yet.</summary>
internal static class AllBrokers
{
    /// <summary>Returns the node that has answered, and its brokers. They are null when it refuses, as a proxy does.</summary>
    public static async Task<(string Address, IReadOnlyList<BrokerData>? Brokers)> AskAsync(
        RocketMQConnection connection, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.GetBrokerClusterInfo;
        var (address, answer) = await connection.AskAnyNameServerAsync(static () => RemotingCommand.CreateRequest(Code), cancellationToken)
            .ConfigureAwait(false);
        if (answer.Code != ResponseCode.Success) return (address, null);
        return (address, [.. ResponseBody.Read(address, Code, answer, ClusterInfo.Decode).BrokerAddrTable.Values]);
    }
}
