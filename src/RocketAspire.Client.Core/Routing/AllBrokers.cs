using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Routing;

/// <summary>Finds the brokers to ask about a topic that doesn't exist yet.</summary>
internal static class AllBrokers
{
    /// <summary>Returns the name server with the most brokers, and those. They are null when it refuses, as a proxy does.</summary>
    public static async Task<(string Address, IReadOnlyList<BrokerData>? Brokers)> AskAsync(
        RocketMQConnection connection, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.GetBrokerClusterInfo;
        var answers = await connection.NameServerPoll.AskAllAsync(
            static () => RemotingCommand.CreateRequest(Code),
            static (answer, at) => answer.Code == ResponseCode.Success ? ResponseBody.Read(at, Code, answer, ClusterInfo.Decode) : null,
            waitsBriefly: true,
            cancellationToken).ConfigureAwait(false);
        var fullest = answers.Where(static one => one.Failure is null).MaxBy(static one => one.Value?.BrokerAddrTable.Count ?? -1)!;
        return (fullest.Address, fullest.Value?.BrokerAddrTable.Values.ToList());
    }
}
