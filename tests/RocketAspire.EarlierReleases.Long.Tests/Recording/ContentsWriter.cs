using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

/// <summary>Fills a cluster with what README.md lists.</summary>
internal sealed class ContentsWriter(ClusterNodes cluster)
{
    // Delay levels, see Contents.Settings.
    private const int OneSecond = 1;
    private const int TwoMinutes = 3;
    private const int Decades = 4;

    private readonly MessageSender _sender = new(cluster.Connection);
    private readonly RocketMQAdmin _admin = cluster.Admin;

    private RocketMQProducerOptions Writer => new() { NameServers = cluster.Topology.NameServerList, Group = "writers" };

    public async Task WriteAsync()
    {
        var masters = await cluster.MastersAsync();
        await SetUpAsync();
        await SendBatchesAsync(masters.Count);
        foreach (var master in masters)
        {
            await SendOrdersAsync(master);
            await SendDocumentsAsync(master);
            await PayAsync(master);
            for (var i = 0; i < 5; i++)
            {
                await SendAsync(master, Message(Contents.Deleted, "gone"));
                await SendAsync(master, Message(Contents.MadeAgain, "before the deletion"));
            }
        }

        await _admin.Topics.DeleteAsync(Contents.Deleted);
        await _admin.Topics.DeleteAsync(Contents.MadeAgain);
        await _admin.Topics.CreateOrUpdateAsync(Topic(Contents.MadeAgain));
        foreach (var master in masters)
        {
            await SendAsync(master, Message(Contents.MadeAgain, "after the deletion"));
            await PopAsync(master);
            await RemindAsync(master);
        }
    }

    public static TopicConfig Topic(string name, int queues = 1, string? type = null) => new()
    {
        TopicName = name,
        ReadQueueNums = queues,
        WriteQueueNums = queues,
        Attributes = type is null ? null : new() { ["message.type"] = type },
    };

    private static RocketMQMessage Message(string topic, string text) => new(topic, Encoding.UTF8.GetBytes(text));

    private async Task SetUpAsync()
    {
        await _admin.Topics.CreateOrUpdateAsync(Topic(Contents.Orders, queues: 2) with { Order = true });
        await _admin.Topics.CreateOrUpdateAsync(Topic(Contents.Reminders, type: "DELAY"));
        foreach (var name in (string[])[Contents.Documents, Contents.Meters, Contents.Jobs, Contents.Deleted, Contents.MadeAgain])
            await _admin.Topics.CreateOrUpdateAsync(Topic(name));
        await _admin.Groups.CreateOrUpdateAsync(new() { GroupName = Contents.Workers, RetryMaxTimes = 3, ConsumeMessageOrderly = true });
        await _admin.Groups.CreateOrUpdateAsync(new() { GroupName = Contents.Poppers, ConsumeBroadcastEnable = false });
        await _admin.Users.CreateAsync(new("anna", "a long password", UserInfo.Super));
        await _admin.Users.CreateAsync(new("app", "another password"));
        var entry = new PolicyEntryInfo("Topic:Orders", ["Pub", "Sub"], ["127.0.0.1"], AclInfo.Allow);
        await _admin.Users.PutPoliciesAsync(new("User:app", [new(AclInfo.Custom, [entry])]));
        await _admin.NameServers.SetValueAsync(Contents.KeyValueSpace, Contents.Orders, "broker-a:2;broker-b:2");
    }

    private async Task<SendResult> SendAsync(BrokerEndpoint master, RocketMQMessage message, int queue = 0)
    {
        var sent = await _sender.SendAsync(master.Address, new MessageQueue(message.Topic, master.BrokerName, queue), message);
        return sent.IsAcknowledged ? sent : throw new InvalidOperationException($"{message.Topic} at {master.BrokerName}: {sent.Status}");
    }

    /// <summary>Waits until consumers can see so many messages.</summary>
    private Task HasAsync(BrokerEndpoint master, string topic, int count) => Eventually.TrueAsync(
        $"{topic} has {count} messages", async () => await _admin.GetMaxOffsetAsync(master.Address, topic, 0) == count);

    private async Task<RemotingCommand> DemandAsync(BrokerEndpoint master, int code, ExtFields fields) =>
        await cluster.Connection.DemandAsync(master.Address, RemotingCommand.CreateRequest(code, fields), CancellationToken.None);

    /// <summary>Tags, keys and properties; offsets, a message to try again and a dead letter.</summary>
    private async Task SendOrdersAsync(BrokerEndpoint master)
    {
        for (var i = 0; i < 60; i++)
        {
            var sent = await SendAsync(master, Message(Contents.Orders, $"order {i} at {master.BrokerName}") with
            {
                Tag = i % 3 == 0 ? "paid" : "open",
                Keys = [$"order-{i}", $"customer-{i % 5}"],
                Properties = new Dictionary<string, string> { ["region"] = i % 2 == 0 ? "Köln" : "Zürich" },
                Flag = i,
                ShardingKey = i % 2 == 0 ? "even" : null,
            }, queue: i % 2);
            if (i < 2) await SendBackAsync(master, sent, delayLevel: i == 0 ? OneSecond : -1);
        }

        await _admin.Groups.SetOffsetAsync(master.Address, Contents.Orders, 0, Contents.Workers, 5);
        await _admin.Groups.SetOffsetAsync(master.Address, Contents.Orders, 1, Contents.Workers, 6);
    }

    /// <param name="master">Where the message is.</param>
    /// <param name="delayLevel">When it is tried again; -1: never.</param>
    private async Task SendBackAsync(BrokerEndpoint master, SendResult sent, int delayLevel)
    {
        if (!MessageId.TryParse(sent.OffsetMessageId, out _, out var place)) throw new InvalidOperationException(sent.OffsetMessageId);
        var header = new ConsumerSendMsgBackRequestHeader
        {
            Group = Contents.Workers,
            Offset = place,
            OriginTopic = sent.Queue.Topic,
            OriginMsgId = sent.MessageId,
            DelayLevel = delayLevel,
        };
        await DemandAsync(master, RequestCode.ConsumerSendMsgBack, header.ToExtFields());
    }

    /// <summary>Bodies that each codec compressed, and one with all bytes.</summary>
    private async Task SendDocumentsAsync(BrokerEndpoint master)
    {
        var text = string.Concat(Enumerable.Range(0, 200).Select(static i => $"line {i} of a document that is worth compressing\n"));
        var queue = new MessageQueue(Contents.Documents, master.BrokerName, 0);
        foreach (var compression in Enum.GetValues<CompressionType>())
        {
            await using var producer = await RocketMQProducer.StartAsync(Writer with { Compression = compression });
            await producer.SendAsync(Message(Contents.Documents, text) with { Tag = compression.ToString() }, queue);
        }

        await SendAsync(master, new(Contents.Documents, Enumerable.Range(0, 256).Select(static i => (byte)i).ToArray()));
    }

    private async Task SendBatchesAsync(int count)
    {
        await using var producer = await RocketMQProducer.StartAsync(Writer);
        for (var batch = 0; batch < count; batch++)
        {
            var messages = Enumerable.Range(0, 60).Select(i => Message(Contents.Meters, $"{batch}.{i}") with { Tag = "kWh" });
            var sent = await producer.SendBatchAsync([.. messages]);
            if (!sent.IsAcknowledged) throw new InvalidOperationException($"a batch was not stored safely: {sent.Status}");
        }
    }

    private async Task PayAsync(BrokerEndpoint master)
    {
        var topic = Contents.Payments(master.BrokerName);
        await _admin.Topics.CreateOrUpdateAsync(Topic(topic, type: "TRANSACTION"), [master.BrokerName]);
        await using var producer = await RocketMQProducer.StartAsync(Writer with
        {
            Group = Contents.Payers,
            TransactionChecker = static (_, _) => ValueTask.FromResult(TransactionState.Unknown),
        });
        await PayAsync(Contents.Committed, TransactionState.Commit);
        await PayAsync(Contents.RolledBack, TransactionState.Rollback);
        await PayAsync(Contents.Open, TransactionState.Unknown);

        async Task PayAsync(string text, TransactionState state) =>
            await producer.SendInTransactionAsync(Message(topic, text), (_, _) => ValueTask.FromResult(state));
    }

    /// <summary>Six jobs: two are popped and acknowledged, two are popped only, two wait.</summary>
    private async Task PopAsync(BrokerEndpoint master)
    {
        for (var i = 0; i < 6; i++) await SendAsync(master, Message(Contents.Jobs, i < 2 ? Contents.Done : Contents.Undone));
        await HasAsync(master, Contents.Jobs, 6);
        var pop = new PopMessageRequestHeader
        {
            ConsumerGroup = Contents.Poppers,
            Topic = Contents.Jobs,
            QueueId = 0,
            MaxMsgNums = 4,
            BornTime = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
        };
        var answer = await DemandAsync(master, RequestCode.PopMessage, pop.ToExtFields());
        if (!RequestHeader.TryRead<PopMessageResponseHeader>(answer.ExtFields, out var popped, out var problem))
            throw new InvalidOperationException(problem);
        var start = long.Parse(popped.StartOffsetInfo!.Split(' ')[2], CultureInfo.InvariantCulture);
        for (var offset = start; offset < start + 2; offset++)
        {
            var receipt = new PopReceipt(start, popped.PopTime, popped.InvisibleTime, popped.ReviveQid, 0, master.BrokerName, 0, offset);
            var ack = new AckMessageRequestHeader
            {
                ConsumerGroup = pop.ConsumerGroup,
                Topic = pop.Topic,
                Offset = offset,
                ExtraInfo = receipt.ToString(),
            };
            await DemandAsync(master, RequestCode.AckMessage, ack.ToExtFields());
        }
    }

    /// <summary>By level and by time: due at once, in two minutes, and in decades.</summary>
    private async Task RemindAsync(BrokerEndpoint master)
    {
        var now = DateTimeOffset.UtcNow;
        await RemindAsync(Contents.NotDue, Decades, Contents.Far);
        await RemindAsync(Contents.DueMeanwhile, TwoMinutes, now.AddMinutes(2));
        await RemindAsync(Contents.Due, OneSecond, now.AddSeconds(2));
        await HasAsync(master, Contents.Reminders, 2);

        async Task RemindAsync(string text, int level, DateTimeOffset time)
        {
            await SendAsync(master, Message(Contents.Reminders, text) with { DelayLevel = level });
            await SendAsync(master, Message(Contents.Reminders, text) with { DeliverAt = time });
        }
    }
}
