using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <summary>Knows how often a message may come again. Brokers check this only when a message enters the group's retry topic.</summary>
/// <param name="configured">Null: the group's setting at the message's broker.</param>
internal sealed class RetryLimit(RocketMQClient client, string group, int? configured)
{
    public const int Default = 16;

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    // Each refusal is an entry in the broker's audit log.
    private static readonly TimeSpan RefusalAge = TimeSpan.FromHours(1);
    private static readonly SubscriptionGroupConfig Hidden = new() { RetryMaxTimes = Default };

    private readonly BrokerAnswers<SubscriptionGroupConfig?> _groups = new(client.Time, queue => AskAsync(client, group, queue.BrokerName));

    /// <summary>Null while the broker doesn't answer: the message then gets another attempt.</summary>
    public async ValueTask<int?> OfAsync(MessageQueue queue) =>
        configured ?? (await _groups.OfAsync(queue).ConfigureAwait(false))?.RetryMaxTimes;

    /// <summary>The broker doesn't tell this client the group's limit, so <see cref="OfAsync"/> returns the default.</summary>
    public async ValueTask<bool> IsHiddenAsync(MessageQueue queue) =>
        configured is null && ReferenceEquals(await _groups.OfAsync(queue).ConfigureAwait(false), Hidden);

    /// <summary>The group has no retry queues, so the broker answers a dead letter with success and stores nothing.</summary>
    /// <returns>Null while the broker doesn't answer.</returns>
    public async ValueTask<bool?> DiscardsAsync(MessageQueue queue) =>
        await _groups.OfAsync(queue).ConfigureAwait(false) is { } known ? known.RetryQueueNums <= 0 : null;

    private static async Task<(SubscriptionGroupConfig?, TimeSpan)> AskAsync(RocketMQClient client, string group, string brokerName)
    {
        const int Code = RequestCode.GetSubscriptiongroupConfig;
        if (client.Routes.MasterOf(brokerName) is not { } address) return default;
        try
        {
            var request = RemotingCommand.CreateRequest(Code, new GroupRequestHeader(group).ToExtFields());
            var answer = await client.Connection.DemandAsync(address, request, CancellationToken.None).ConfigureAwait(false);
            return (ResponseBody.Read(address, Code, answer, SubscriptionGroupConfig.Decode), MaxAge);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return Failures.IsTransient(e) ? default : (Hidden, RefusalAge);
        }
    }
}
