using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Reads from one broker in raw requests, so that answers are seen as they come.</summary>
internal sealed class BrokerReader(RocketMQConnection connection, BrokerEndpoint broker)
{
    public string Group => broker.BrokerName;

    /// <summary>A queue's messages from the first one on.</summary>
    public async Task<List<StoredRecord>> PullAsync(string topic, int queue = 0)
    {
        var messages = new List<StoredRecord>();
        while (true)
        {
            var header = new PullMessageRequestHeader
            {
                ConsumerGroup = "readers",
                Topic = topic,
                QueueId = queue,
                QueueOffset = messages.Count,
                Subscription = "*",
                SysFlag = PullSysFlag.Subscription,
            };
            var answer = await AskAsync(RequestCode.PullMessage, header.ToExtFields());
            if (answer.Code == ResponseCode.PullNotFound) return messages;
            Assert.Equal((ResponseCode.Success, "FOUND"), (answer.Code, answer.Remark));
            messages.AddRange(StoredRecord.ReadAll(answer.Body));
        }
    }

    /// <summary>What the messages of a topic's first queue say.</summary>
    public async Task<List<string>> TextsAsync(string topic) => [.. (await PullAsync(topic)).Select(static record => record.Text)];

    /// <summary>How many timed messages wait for their time.</summary>
    public async Task<int> WaitingTimersAsync()
    {
        var info = await ClusterNodes.AskAsync(() => new RocketMQAdmin(connection).Brokers.GetRuntimeInfoAsync(broker.Address, Ct));
        return int.Parse(info["timerCongestNum"], CultureInfo.InvariantCulture);
    }

    /// <summary>One of the broker's tables.</summary>
    public async Task<byte[]> TableAsync(int code)
    {
        var answer = await AskAsync(code, null);
        Assert.Equal(ResponseCode.Success, answer.Code);
        return answer.Body.ToArray();
    }

    public Task<RemotingCommand> AskAsync(int code, ExtFields? fields, ReadOnlyMemory<byte> body = default) =>
        ClusterNodes.AskAsync(() => connection.AskAsync(broker.Address, RemotingCommand.CreateRequest(code, fields, body), Ct).AsTask());
}
