using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Controllers;

/// <summary>What administrators ask a controller.</summary>
internal sealed class ControllerRequests(ControllerOptions options, ControllerPeers peers, ControlledGroups groups)
{
    // Far more than a cluster has.
    private const int MaxGroups = 1000;

    /// <summary>CONTROLLER_GET_METADATA_INFO (1005): who the controllers are, and which one is to be asked.</summary>
    public async ValueTask<RemotingCommand?> GetMetadataAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var leader = await peers.FindLeaderAsync(cancellationToken).ConfigureAwait(false);
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("group", options.Group);
        answer.ExtFields.Add("controllerLeaderId", leader.Id);
        answer.ExtFields.Add("controllerLeaderAddress", leader.Address);
        answer.ExtFields.Add("isLeader", leader.Id == options.SelfId);
        answer.ExtFields.Add("peers", string.Concat(options.Peers.Select(static peer => $"{peer.Id}:{peer.Address};")));
        return answer;
    }

    /// <summary>CONTROLLER_GET_SYNC_STATE_DATA (1006): the master and the copies in sync of each group that the body names.</summary>
    public async ValueTask<RemotingCommand?> GetReplicasAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        List<string> names;
        try
        {
            names = request.Body.IsEmpty ? [] : [.. FastJson.Parse(request.Body.Span).AsStrings().Distinct(StringComparer.Ordinal)];
        }
        catch (FastJsonException e)
        {
            return request.CreateResponse(ResponseCode.SystemError, "the names of brokers can't be read: " + e.Message);
        }

        if (names.Count > MaxGroups)
            return request.CreateResponse(ResponseCode.SystemError, $"{names.Count} names of brokers; allowed are {MaxGroups}");
        var questions = names.Select(name => groups.DescribeAsync(name, request, cancellationToken));
        var answers = await Task.WhenAll(questions).ConfigureAwait(false);
        if (Array.Find(answers, static answer => answer.Refusal is not null).Refusal is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        var told = new SortedDictionary<string, GroupReplicas>(StringComparer.Ordinal);
        foreach (var (name, answer) in names.Zip(answers))
            if (answer.Replicas is { } replicas) told[name] = replicas;
        return request.CreateResponse(ResponseCode.Success, body: new BrokerReplicasInfo(told).Encode());
    }

    /// <summary>CONTROLLER_ELECT_MASTER (1002): the master of a group hands its lead to the node that an administrator names.</summary>
    public async ValueTask<RemotingCommand?> ElectMasterAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var fields = new HeaderReader(request.ExtFields);
        var name = fields.Text("brokerName");
        if (fields.Problem is { } problem) return request.CreateResponse(ResponseCode.SystemError, problem);
        var (replicas, refusal) = await groups.DescribeAsync(name, request, cancellationToken).ConfigureAwait(false);
        if (refusal is not null) return request.CreateResponse(refusal.Code, refusal.Remark);
        if (replicas is null)
            return request.CreateResponse(ResponseCode.ControllerBrokerNeedToBeRegistered, $"controllers lead no group {name}");
        if (replicas.MasterAddress is not { } master)
        {
            return request.CreateResponse(
                ResponseCode.ControllerElectMasterFailed,
                $"{name} has no master that could hand over; its nodes elect one as soon as a majority of them runs"
            );
        }
        if (await groups.ElectMasterAsync(master, request, cancellationToken).ConfigureAwait(false) is not { } answer)
            return request.CreateResponse(ResponseCode.ControllerElectMasterFailed, $"the master of {name} doesn't answer at {master}");
        var told = request.CreateResponse(answer.Code, answer.Remark, answer.Body);
        if (answer.Code != ResponseCode.Success) return told;
        foreach (var (key, value) in answer.ExtFields) told.ExtFields.Add(key, value);
        told.ExtFields.Add("masterAddress", groups.AddressOf(name, answer.ExtFields.GetInt64("masterBrokerId", 0)));
        return told;
    }

    public async ValueTask<RemotingCommand?> CleanAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var fields = new HeaderReader(request.ExtFields);
        var name = fields.Text("brokerName");
        var ids = new List<long>();
        foreach (var text in (request.ExtFields["brokerControllerIdsToClean"] ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
                return Refused($"'{text}' is no broker's number; write 1;2;3");
            ids.Add(id);
        }

        var careful = request.ExtFields.GetBoolean("isCleanLivingBroker", false) ? null : request;
        return (fields.Problem ?? await groups.ForgetAsync(name, ids, careful, cancellationToken).ConfigureAwait(false)) is { } problem
            ? Refused(problem)
            : request.CreateResponse(ResponseCode.Success);

        RemotingCommand Refused(string why) => request.CreateResponse(ResponseCode.ControllerInvalidCleanBrokerMetadata, why);
    }

    public RemotingCommand GetConfig(RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(PropertiesFile.Write(options.Pairs)));

    /// <summary>UPDATE_CONTROLLER_CONFIG (1009): refused, where Apache's takes any key.</summary>
    public static RemotingCommand UpdateConfig(RemotingCommand request) =>
        request.CreateResponse(
            ResponseCode.NoPermission,
            "no setting of this controller changes while it runs; change the file of its name server and restart it");
}
