using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>The requests that a proxy sends for a consumer of gRPC.</summary>
internal sealed class PoppingClient(RocketMQConnection connection, string broker, string topic, string group)
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public Task JoinAsync() => AskAsync(RequestCode.HeartBeat, null, System.Text.Encoding.UTF8.GetBytes($$"""
        {"clientID":"popper@1","producerDataSet":[],"consumerDataSet":[{"groupName":"{{group}}","consumeType":"CONSUME_PASSIVELY",
        "messageModel":"CLUSTERING","consumeFromWhere":"CONSUME_FROM_LAST_OFFSET","unitMode":false,"subscriptionDataSet":[
        {"topic":"{{topic}}","subString":"*","expressionType":"TAG","tagsSet":[],"codeSet":[],"subVersion":1}]}]}
        """));

    /// <summary>The messages stay invisible for longer than a test runs.</summary>
    public async Task<List<MessageRecord>> PopAsync()
    {
        List<MessageRecord>? messages = null;
        await Eventually.TrueAsync("the broker to serve pops", async () => (messages = await TryPopAsync()) is not null);
        return messages!;
    }

    private async Task<List<MessageRecord>?> TryPopAsync()
    {
        var answer = await connection.AskAsync(broker, RemotingCommand.CreateRequest(RequestCode.PopMessage, new()
        {
            { "consumerGroup", group }, { "topic", topic }, { "queueId", -1 }, { "maxMsgNums", 32 }, { "invisibleTime", 3_600_000 },
            { "pollTime", 0 }, { "bornTime", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() }, { "initMode", 0 }, { "expType", "TAG" },
            { "exp", "*" }, { "order", false },
        }), Ct);
        // A broker that has just started asks for a retry until it has read its check points.
        return answer.Code == ResponseCode.SystemBusy ? null : MessageRecordCodec.DecodeAll(answer.Body);
    }

    public Task GiveUpAsync(MessageRecord message) => AskAsync(RequestCode.ConsumerSendMsgBack, new()
    {
        { "offset", message.PhysicalOffset }, { "group", group }, { "delayLevel", -1 }, { "originTopic", topic }, { "unitMode", false },
        { "maxReconsumeTimes", 0 },
    }, null);

    private async Task AskAsync(int code, ExtFields? fields, byte[]? body) =>
        await connection.DemandAsync(broker, RemotingCommand.CreateRequest(code, fields, body), Ct);
}
