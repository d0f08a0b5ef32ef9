using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Groups;

/// <summary>The requests that create, read and delete consumer groups' settings.</summary>
internal sealed class GroupRequests(SubscriptionGroupTable groups, GroupChanges admin, ReleaseRules rules, ILogger logger)
{
    public RemotingCommand Get(RemotingCommand request, GroupRequestHeader header)
    {
        return groups.Peek(header.Group) is { } group
            ? request.CreateResponse(ResponseCode.Success, body: group.Encode())
            : request.CreateResponse(ResponseCode.SubscriptionGroupNotExist, $"No group in this broker. group: {header.Group}");
    }

    public async ValueTask<RemotingCommand?> PutAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Read(SubscriptionGroupConfig.Decode, out var config) is { } unreadable) return unreadable;
        return await PutAllAsync(connection, request, [config]).ConfigureAwait(false);
    }

    /// <summary>UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST (225, from 5.x): several groups at once, all or none.</summary>
    /// <remarks>
    /// Source of the body:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/SubscriptionGroupList.java
    /// </remarks>
    public async ValueTask<RemotingCommand?> PutListAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Read(Configs, out var configs) is { } unreadable) return unreadable;
        if (configs.Count == 0) return request.CreateResponse(ResponseCode.SystemError, "the body names no group");
        return await PutAllAsync(connection, request, configs).ConfigureAwait(false);
    }

    public async ValueTask<RemotingCommand?> DeleteAsync(
        RemotingConnection connection, RemotingCommand request, DeleteSubscriptionGroupRequestHeader header,
        CancellationToken cancellationToken)
    {
        var withOffsets = rules.DeleteOffsetsField is { } field ? request.ExtFields.GetBoolean(field, false) : header.CleanOffset;
        return await DeleteAllAsync(connection, request, [header.GroupName], withOffsets).ConfigureAwait(false);
    }

    /// <summary>DELETE_SUBSCRIPTIONGROUP_LIST (5003): deletes several consumer groups' settings, and their offsets on request.</summary>
    public async ValueTask<RemotingCommand?> DeleteListAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Read(GroupDeletionList.Decode, out var body, ResponseCode.InvalidParameter) is { } unreadable) return unreadable;
        return await DeleteAllAsync(connection, request, body.Groups, body.CleanOffset).ConfigureAwait(false);
    }

    private async Task<RemotingCommand> PutAllAsync(
        RemotingConnection connection, RemotingCommand request, List<SubscriptionGroupConfig> configs)
    {
        if (await admin.PutAsync(configs).ConfigureAwait(false) is { } refusal) return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.GroupChanged(logger, string.Join(',', configs.ConvertAll(static config => config.GroupName)), connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }

    private async Task<RemotingCommand> DeleteAllAsync(
        RemotingConnection connection, RemotingCommand request, IReadOnlyList<string> names, bool withOffsets)
    {
        if (await admin.DeleteAsync(names, withOffsets).ConfigureAwait(false) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        foreach (var group in names) Log.GroupDeleted(logger, group, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }

    private static List<SubscriptionGroupConfig> Configs(ReadOnlySpan<byte> body) =>
        FastJson.Parse(body)["groupConfigList"].AsList(static item => SubscriptionGroupConfig.Read(item, ""));
}
