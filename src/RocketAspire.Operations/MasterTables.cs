using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

internal sealed record MasterTables(
    IReadOnlyDictionary<string, TopicConfig> Topics, IReadOnlyDictionary<string, SubscriptionGroupConfig> Groups)
{
    public static async Task<MasterTables> ReadAsync(OperationContext call, string address) =>
        new(await TopicsAsync(call, address).ConfigureAwait(false), await GroupsAsync(call, address).ConfigureAwait(false));

    public static async Task<IReadOnlyDictionary<string, TopicConfig>> TopicsAsync(OperationContext call, string address) =>
        TopicConfigAndVersion.Decode((await AskAsync(call, address, RequestCode.GetAllTopicConfig).ConfigureAwait(false)).Span)
            .TopicConfigTable;

    public static async Task<IReadOnlyDictionary<string, SubscriptionGroupConfig>> GroupsAsync(OperationContext call, string address) =>
        SubscriptionGroupAndVersion
            .Decode((await AskAsync(call, address, RequestCode.GetAllSubscriptiongroupConfig).ConfigureAwait(false)).Span).Groups;

    public static async Task<List<MessageRequestMode>> ModesAsync(OperationContext call, string address) =>
        MessageRequestModes.Decode((await AskAsync(call, address, RequestCode.GetAllMessageRequestMode).ConfigureAwait(false)).Span);

    public static Task WriteAsync(OperationContext call, string address, SubscriptionGroupConfig group) =>
        AskAsync(call, address, RequestCode.UpdateAndCreateSubscriptiongroup, group.Encode());

    private static async Task<ReadOnlyMemory<byte>> AskAsync(OperationContext call, string address, int code, byte[]? body = null) =>
        (await call.Admin.Calls.DemandAsync(address, code, null, call.Token, body).ConfigureAwait(false)).Body;
}
