using System.Text.Json;
using System.Text.Json.Nodes;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Production.Restarting;

/// <summary>Asks the leader of Apache's DLedger group to transfer its role. The requests go to the port of its peers.</summary>
/// <remarks>Source: <c>DLedgerServer</c> and <c>DLedgerLeaderElector</c> in https://github.com/openmessaging/dledger</remarks>
internal sealed class DLedgerTransfer(RocketMQConnection connection, string address, BrokerNode leader, CancellationToken token)
{
    private const int HeartbeatRequest = 51002;
    private const int TransferRequest = 51005;
    private const int Success = 200;
    private const int ExpiredTerm = 403;

    /// <summary>Below each term, also that of a node that has never voted.</summary>
    private const long NoTerm = -2;

    /// <summary>RocketMQ 4.7 has a DLedger without the request.</summary>
    public static ApacheRelease FirstRelease { get; } = new(4, 8, 0);

    /// <returns>Null when the follower has won its election; otherwise the reason.</returns>
    public async Task<string?> WhyNotToAsync(BrokerNode follower)
    {
        // The transfer must name the term, which a node tells only when it refuses a stale request. The refusal changes nothing.
        var refusal = await AskAsync(HeartbeatRequest, new() { ["leaderId"] = follower.PeerName, ["term"] = NoTerm });
        if (refusal.Code != ExpiredTerm) return $"DLedger doesn't tell its term (code {refusal.Code})";
        var transfer = new JsonObject { ["transferId"] = leader.PeerName, ["transfereeId"] = follower.PeerName, ["term"] = refusal.Term };
        var answer = await AskAsync(TransferRequest, transfer);
        return answer.Code == Success ? null : $"DLedger has refused the transfer (code {answer.Code})";
    }

    private async Task<(long Code, long Term)> AskAsync(int code, JsonObject fields)
    {
        fields["group"] = leader.Settings.Get(BrokerConf.DLegerGroup);
        fields["remoteId"] = leader.PeerName;
        var request = RemotingCommand.CreateRequest(code, null, JsonSerializer.SerializeToUtf8Bytes(fields));
        var answer = await connection.AskExactlyAsync(address, request, connection.Options.RequestTimeout, token);
        if (answer.Code != Success) return (answer.Code, NoTerm);
        var body = Protocol.Bodies.FastJson.Parse(answer.Body.Span);
        return (body["code"].AsInt64(), body["term"].AsInt64());
    }
}
