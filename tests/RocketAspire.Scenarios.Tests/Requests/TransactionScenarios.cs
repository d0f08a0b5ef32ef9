using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Requests;

internal static class TransactionScenarios
{
    [Scenario(DirectOnly = true)]
    public static async Task A_commit_shows_its_message_and_a_rollback_does_not(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var dropped = await SendHalfAsync(scenario, topic, "dropped", "producers");
        var kept = await SendHalfAsync(scenario, topic, "kept", "producers");
        Assert.Equal(0, await scenario.Admin.GetMaxOffsetAsync(scenario.Broker, topic, 0, scenario.Ct));
        await scenario.DemandAsync(RequestCode.EndTransaction, End(dropped, MessageSysFlag.TransactionRollback).ToExtFields());
        await scenario.DemandAsync(RequestCode.EndTransaction, End(kept, MessageSysFlag.TransactionCommit).ToExtFields());
        var message = Assert.Single(await scenario.PulledAsync(topic, 1));
        Assert.Equal(("kept", "a"), (Wire.Text(message), Wire.Property(message, MessageProperties.Tags)));
    }

    /// <summary>A producer learns in this way whether a broker acknowledges again.</summary>
    [Scenario(DirectOnly = true)]
    public static async Task A_record_with_the_flag_of_a_rollback_is_acknowledged_and_takes_no_offset(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var header = Wire.SendHeader(topic, Wire.Properties(("WAIT", "true")), "producers");

        var answer = await scenario.SendFrameAsync(header with { SysFlag = MessageSysFlag.TransactionRollback }, Wire.Bytes("probe"));
        await scenario.SendFrameAsync(header, Wire.Bytes("order"));

        Assert.Equal(ResponseCode.Success, answer.Code);
        var message = Assert.Single(await scenario.PulledAsync(topic, 1));
        Assert.Equal(("order", 0), (Wire.Text(message), message.QueueOffset));
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_half_message_without_an_end_is_asked_about(Scenario scenario)
    {
        var waits = scenario.Cluster.Number("transactionTimeOut") + scenario.Cluster.Number("transactionCheckInterval");
        Scenario.Require(waits <= 8000, $"the broker asks back after {waits} ms only (transactionTimeOut, transactionCheckInterval)");
        var topic = await scenario.TopicAsync();
        var group = "producers-" + topic;
        var asked = new Calls(RequestCode.CheckTransactionState, (connection, request) =>
        {
            Commit(connection, request, group);
            return null;
        });
        await scenario.HeartbeatAsync(scenario.NewClient(asked), "p-" + topic, consumerGroup: null, producerGroup: group);
        await SendHalfAsync(scenario, topic, "asked", group);
        Assert.Equal("asked", Wire.Text(Assert.Single(await scenario.PulledAsync(topic, 1))));
        Assert.True(MessageRecordCodec.TryDecode(asked.Seen.First().Body.Span, out var half));
        Assert.Equal("asked", Wire.Text(half!));
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_commit_after_a_rollback_shows_its_message(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var half = await SendHalfAsync(scenario, topic, "late", "producers");
        var rollback = End(half, MessageSysFlag.TransactionRollback) with { FromTransactionCheck = true };
        await scenario.DemandAsync(RequestCode.EndTransaction, rollback.ToExtFields());
        await scenario.DemandAsync(RequestCode.EndTransaction, End(half, MessageSysFlag.TransactionCommit).ToExtFields());
        Assert.Equal("late", Wire.Text(Assert.Single(await scenario.PulledAsync(topic, 1))));
    }

    /// <summary>A later transaction that commits at its third check shows that the rounds have passed the first one.</summary>
    [Scenario(DirectOnly = true, EngineDefault = "delivered once")]
    public static async Task<string> A_transaction_commits_after_its_first_check(Scenario scenario)
    {
        Scenario.Require(scenario.Cluster.Number("transactionCheckInterval") <= 2000, "the broker checks transactions too rarely");
        var topic = await scenario.TopicAsync();
        var group = "producers-" + topic;
        var (isCommitted, laterChecks) = (false, 0);
        var asked = new Calls(RequestCode.CheckTransactionState, (connection, request) =>
        {
            Assert.True(MessageRecordCodec.TryDecode(request.Body.Span, out var half));
            if (Wire.Text(half!) == "slow" ? Volatile.Read(ref isCommitted) : Interlocked.Increment(ref laterChecks) >= 3)
                Commit(connection, request, group);
            return null;
        });
        await scenario.HeartbeatAsync(scenario.NewClient(asked), "p-" + topic, consumerGroup: null, producerGroup: group);
        var slow = await SendHalfAsync(scenario, topic, "slow", group);
        await scenario.UntilAsync("the first check", () => !asked.Seen.IsEmpty);
        var commit = End(slow, MessageSysFlag.TransactionCommit) with { ProducerGroup = group };
        await scenario.DemandAsync(RequestCode.EndTransaction, commit.ToExtFields());
        Volatile.Write(ref isCommitted, true);
        await SendHalfAsync(scenario, topic, "later", group);
        List<string> bodies = [];
        await scenario.UntilAsync("the later transaction", async () =>
            (bodies = (await scenario.PulledAsync(topic, 2)).ConvertAll(Wire.Text)).Contains("later"));
        return bodies.Count(static body => body == "slow") == 1 ? "delivered once" : "delivered again";
    }

    private static void Commit(RemotingConnection connection, RemotingCommand request, string group)
    {
        var check = Wire.Read<CheckTransactionStateRequestHeader>(request);
        var end = new EndTransactionRequestHeader
        {
            ProducerGroup = group,
            TranStateTableOffset = check.TranStateTableOffset,
            CommitLogOffset = check.CommitLogOffset,
            CommitOrRollback = MessageSysFlag.TransactionCommit,
            FromTransactionCheck = true,
            MsgId = check.MsgId ?? "",
        };
        connection.SendOneway(RemotingCommand.CreateRequest(RequestCode.EndTransaction, end.ToExtFields()));
    }

    private static async Task<SendMessageResponseHeader> SendHalfAsync(Scenario scenario, string topic, string body, string group)
    {
        var properties = Wire.Properties(
            ("TRAN_MSG", "true"),
            ("PGROUP", group),
            ("UNIQ_KEY", Guid.NewGuid().ToString("N")),
            ("TAGS", "a")
        );
        var header = Wire.SendHeader(topic, properties, group) with { SysFlag = MessageSysFlag.TransactionPrepared };
        var answer = await scenario.SendFrameAsync(header, Wire.Bytes(body));
        Assert.Equal((ResponseCode.Success, null), (answer.Code, answer.Remark));
        return Wire.Read<SendMessageResponseHeader>(answer);
    }

    private static EndTransactionRequestHeader End(SendMessageResponseHeader half, int how)
    {
        Assert.True(MessageId.TryParse(half.MsgId, out _, out var offset));
        return new()
        {
            ProducerGroup = "producers",
            TranStateTableOffset = half.QueueOffset,
            CommitLogOffset = offset,
            CommitOrRollback = how,
            MsgId = half.MsgId,
        };
    }
}
