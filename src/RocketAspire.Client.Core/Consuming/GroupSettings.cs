using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <summary>Reads a consumer group's settings at the broker of a message, and keeps them for a while.</summary>
internal sealed class GroupSettings(RocketMQClient client, string group)
{
    // Each refusal is an entry in the broker's audit log.
    public static readonly TimeSpan RefusalAge = TimeSpan.FromHours(1);

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private readonly BrokerAnswers<SubscriptionGroupConfig?> _groups = new(client.Time, queue => AskAsync(client, group, queue.BrokerName));

    /// <summary>Stands for the settings that a broker refuses to tell this client.</summary>
    public static SubscriptionGroupConfig Hidden { get; } = new() { RetryMaxTimes = RetryLimit.Default };

    /// <summary>Null while the broker doesn't answer.</summary>
    public ValueTask<SubscriptionGroupConfig?> OfAsync(MessageQueue queue) => _groups.OfAsync(queue);

    /// <summary>The node won't tell this client the settings. A missing group can appear at any time.</summary>
    public static bool IsRefusal(Exception failure) =>
        !Failures.IsTransient(failure) && failure is not RocketMQResponseException { Code: ResponseCode.SubscriptionGroupNotExist };

    public static async Task<SubscriptionGroupConfig> ReadAsync(RocketMQClient client, string group, string address)
    {
        const int Code = RequestCode.GetSubscriptiongroupConfig;
        var request = RemotingCommand.CreateRequest(Code, new GroupRequestHeader(group).ToExtFields());
        var answer = await client.Connection.DemandAsync(address, request, CancellationToken.None).ConfigureAwait(false);
        return ResponseBody.Read(address, Code, answer, SubscriptionGroupConfig.Decode);
    }

    private static async Task<(SubscriptionGroupConfig?, TimeSpan)> AskAsync(RocketMQClient client, string group, string brokerName)
    {
        if (client.Routes.MasterOf(brokerName) is not { } address) return default;
        try
        {
            return (await ReadAsync(client, group, address).ConfigureAwait(false), MaxAge);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return IsRefusal(e) ? (Hidden, RefusalAge) : default;
        }
    }
}
