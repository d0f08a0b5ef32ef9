using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class RemotingSendTests(SharedCluster shared) : IAsyncDisposable
{
    private readonly ProxyCluster _cluster = shared.Cluster;
    private readonly RemotingCaller _caller = new(shared.Cluster.Proxy);

    public ValueTask DisposeAsync() => _caller.DisposeAsync();

    [Fact]
    public async Task A_send_names_its_broker_in_the_field_n()
    {
        var topic = await _cluster.TopicAsync();
        var wrong = await _caller.AskAsync(RequestCode.SendMessageV2, RemotingCaller.At(RemotingCaller.SendFields(topic, null)), [1]);
        Assert.Equal(ResponseCode.VersionNotSupported, wrong.Code);

        var sent = await _caller.SendAsync(topic, "a");
        Assert.Equal((ResponseCode.Success, "0"), (sent.Code, sent.ExtFields["queueOffset"]));
        Assert.Equal(("", "false"), (sent.ExtFields["MSG_REGION"], sent.ExtFields["TRACE_ON"]));
    }

    [Theory]
    [InlineData(null, MessageProperties.Tags, null)]
    [InlineData(null, MessageProperties.Delay, "NORMAL, but actual type is DELAY")]
    [InlineData(null, MessageProperties.TimerDelayMs, "NORMAL, but actual type is DELAY")]
    [InlineData(null, MessageProperties.ShardingKey, "NORMAL, but actual type is FIFO")]
    [InlineData("FIFO", MessageProperties.Tags, "FIFO, but actual type is NORMAL")]
    [InlineData("FIFO", MessageProperties.ShardingKey, null)]
    [InlineData("FIFO", MessageProperties.TransferFlag, null)]
    [InlineData("DELAY", MessageProperties.Delay, null)]
    [InlineData("MIXED", MessageProperties.Delay, null)]
    public async Task A_topic_accepts_only_messages_of_its_type(string? type, string property, string? refusal)
    {
        var sent = await _caller.SendAsync(await _cluster.TopicAsync(type), "a", (property, "1"));
        Assert.Equal(refusal is null ? ResponseCode.Success : ResponseCode.MessageIllegal, sent.Code);
        if (refusal is not null) Assert.Equal("TopicMessageType validate failed, the expected type is " + refusal, sent.Remark);
    }

    [Fact]
    public async Task A_send_creates_its_topic_only_when_the_type_check_is_off()
    {
        var topic = $"New-{Guid.NewGuid():N}";
        var refused = await _caller.SendAsync(topic, "a");
        Assert.Equal(ResponseCode.MessageIllegal, refused.Code);
        Assert.Contains("the expected type is UNSPECIFIED", refused.Remark, StringComparison.Ordinal);

        await using var lax = new RemotingCaller(await _cluster.StartProxyAsync(static all => all with { ChecksMessageType = false }));
        Assert.Equal(ResponseCode.Success, (await lax.SendAsync(topic, "a")).Code);
    }

    [Fact]
    public async Task Only_the_header_of_a_batch_decides_its_type()
    {
        var topic = await _cluster.TopicAsync("FIFO");
        var message = new BatchMessage(0, "a"u8.ToArray(), MessageProperties.Encode([new(MessageProperties.ShardingKey, "k")]));
        async Task<int> SendAsync(params (string, string)[] properties)
        {
            var fields = RemotingCaller.SendFields(topic, RemotingCaller.Broker, properties);
            fields.Add("m", true);
            return (await _caller.AskAsync(RequestCode.SendBatchMessage, fields, BatchMessageCodec.Encode([message, message]))).Code;
        }

        Assert.Equal(ResponseCode.MessageIllegal, await SendAsync());
        Assert.Equal(ResponseCode.Success, await SendAsync((MessageProperties.ShardingKey, "k")));
    }

    [Fact]
    public async Task Concurrent_sends_each_get_their_own_response()
    {
        var topic = await _cluster.TopicAsync();
        var bodies = Enumerable.Range(0, 30).Select(static i => i.ToString(CultureInfo.InvariantCulture)).ToList();
        var answers = await Task.WhenAll(bodies.Select(body => _caller.SendAsync(topic, body)));
        await Eventually.TrueAsync("all messages", async () => await _caller.MaxOffsetAsync(topic) == bodies.Count);

        var stored = RemotingCaller.Bodies(await _caller.PullAsync(RemotingCaller.Pull(topic, await _cluster.GroupAsync())));
        Assert.Equal(bodies, answers.Select(answer => stored[answer.ExtFields.GetInt32("queueOffset", -1)]));
    }

    [Fact]
    public async Task A_one_way_send_arrives_although_the_client_disconnects_at_once()
    {
        var topic = await _cluster.TopicAsync();
        await using (var brief = new RemotingCaller(_cluster.Proxy))
        {
            await brief.TellAsync(RequestCode.SendMessageV2, RemotingCaller.SendFields(topic), [1]);
            await brief.AskAsync(RequestCode.CheckClientConfig);
        }

        await Eventually.TrueAsync("the message", async () => await _caller.MaxOffsetAsync(topic) == 1);
    }

    [Fact]
    public async Task A_recall_needs_a_topic_for_delayed_messages()
    {
        var topic = await _cluster.TopicAsync("DELAY");
        var handle = (await _caller.SendAsync(topic, "a", (MessageProperties.TimerDelaySec, "600"), (MessageProperties.UniqKey, "A1")))
            .ExtFields["recallHandle"]!;
        Task<RemotingCommand> RecallAsync(string from) =>
            _caller.AskAsync(RequestCode.RecallMessage, RemotingCaller.At(new RecallMessageRequestHeader(from, handle, "P").ToExtFields()));

        Assert.Equal(ResponseCode.MessageIllegal, (await RecallAsync(await _cluster.TopicAsync())).Code);
        Assert.Equal(ResponseCode.Success, (await RecallAsync(topic)).Code);
    }

    [Fact]
    public async Task A_commit_counts_only_as_the_answer_to_a_check()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 1, "transactionTimeOut=3000\ntransactionCheckMax=1000");
        var topic = await cluster.TopicAsync("TRANSACTION");
        await using var producer = new RemotingCaller(cluster.Proxy);
        await producer.JoinProducersAsync(topic);
        var fields = RemotingCaller.SendFields(
            topic,
            RemotingCaller.Broker,
            (MessageProperties.TransactionPrepared, "true"),
            (MessageProperties.ProducerGroup, "P-" + topic),
            (MessageProperties.UniqKey, "A1")
        );
        fields.Add("f", MessageSysFlag.TransactionPrepared);
        var sent = await producer.AskAsync(RequestCode.SendMessageV2, fields, "half"u8.ToArray());
        Assert.True(MessageId.TryParse(sent.ExtFields["msgId"]!, out _, out var offset));
        var commit = new EndTransactionRequestHeader
        {
            ProducerGroup = "P-" + topic,
            TranStateTableOffset = sent.ExtFields.GetInt64("queueOffset", -1),
            CommitLogOffset = offset,
            CommitOrRollback = MessageSysFlag.TransactionCommit,
            MsgId = "A1",
            TransactionId = sent.ExtFields["transactionId"],
        };

        var early = await producer.AskAsync(RequestCode.EndTransaction, RemotingCaller.At(commit.ToExtFields()));

        Assert.Equal(ResponseCode.Success, early.Code);
        var check = await producer.Received.ReadAsync(Ct).AsTask().WaitAsync(Eventually.Limit, Ct);
        Assert.Equal(0, await producer.MaxOffsetAsync(topic));
        Assert.Equal((topic, null, null), (check.ExtFields["topic"], check.ExtFields["bname"], check.ExtFields["offsetMsgId"]));
        Assert.Equal("half", Encoding.UTF8.GetString(MessageRecordCodec.DecodeAll(check.Body)[0].Body.Span));

        var answer = commit with { FromTransactionCheck = true, TransactionId = check.ExtFields["transactionId"] };
        await producer.TellAsync(RequestCode.EndTransaction, answer.ToExtFields());
        await Eventually.TrueAsync("the commit", async () => await producer.MaxOffsetAsync(topic) == 1);
    }
}
