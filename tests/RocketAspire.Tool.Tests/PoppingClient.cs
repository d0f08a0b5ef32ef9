using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Tool.Tests;

/// <summary>The requests that a proxy sends for a consumer of gRPC.</summary>
internal sealed class PoppingClient(RocketMQConnection connection, string broker, string topic, string group)
{
    public Task JoinAsync() => AskAsync(RequestCode.HeartBeat, null, System.Text.Encoding.UTF8.GetBytes($$"""
        {"clientID":"popper@1","producerDataSet":[],"consumerDataSet":[{"groupName":"{{group}}","consumeType":"CONSUME_PASSIVELY",
        "messageModel":"CLUSTERING","consumeFromWhere":"CONSUME_FROM_LAST_OFFSET","unitMode":false,"subscriptionDataSet":[
        {"topic":"{{topic}}","subString":"*","expressionType":"TAG","tagsSet":[],"codeSet":[],"subVersion":1}]}]}
        """));

    /// <summary>The messages stay invisible for longer than a test runs.</summary>
    public async Task<List<MessageRecord>> PopAsync()
    {
        var answer = await connection.AskAsync(broker, RemotingCommand.CreateRequest(RequestCode.PopMessage, new()
        {
            { "consumerGroup", group }, { "topic", topic }, { "queueId", -1 }, { "maxMsgNums", 32 }, { "invisibleTime", 3_600_000 },
            { "pollTime", 0 }, { "bornTime", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() }, { "initMode", 0 }, { "expType", "TAG" },
            { "exp", "*" }, { "order", false },
        }), Ct);
        return MessageRecordCodec.DecodeAll(answer.Body);
    }

    public Task GiveUpAsync(MessageRecord message) => AskAsync(RequestCode.ConsumerSendMsgBack, new()
    {
        { "offset", message.PhysicalOffset }, { "group", group }, { "delayLevel", -1 }, { "originTopic", topic }, { "unitMode", false },
        { "maxReconsumeTimes", 0 },
    }, null);

    private async Task AskAsync(int code, ExtFields? fields, byte[]? body) =>
        await connection.DemandAsync(broker, RemotingCommand.CreateRequest(code, fields, body), Ct);
}
