using System.Text;
using RocketAspire.Client;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

/// <summary>Fills one broker group with <see cref="PopContents"/>.</summary>
internal sealed class PopContentsWriter(ClusterNodes cluster, BrokerEndpoint master)
{
    private const long OneSecondMs = 1000;

    private readonly PopConsumer _consumer = new(new BrokerReader(cluster.Connection, master));

    private static long DecadesMs => (long)(Contents.Far - DateTimeOffset.UtcNow).TotalMilliseconds;

    public async Task WriteAsync()
    {
        await RetryAsync();
        await PopInOrderAsync();
        await PopByPriorityAsync();
        await ChatAsync();
        await RecallAsync();
    }

    private static RocketMQMessage Message(string topic, string text) => new(topic, Encoding.UTF8.GetBytes(text));

    private static PopMessageRequestHeader Pop(string topic) => new() { ConsumerGroup = Contents.Poppers, Topic = topic, MaxMsgNums = 1 };

    private Task CreateAsync(string topic, int queues, string type) =>
        cluster.Admin.Topics.CreateOrUpdateAsync(ContentsWriter.Topic(topic, queues, type), [master.BrokerName]);

    private async Task<SendResult> SendAsync(RocketMQMessage message, int queue = 0)
    {
        var sent = await new MessageSender(cluster.Connection)
            .SendAsync(master.Address, new MessageQueue(message.Topic, master.BrokerName, queue), message);
        return sent.IsAcknowledged ? sent : throw new InvalidOperationException($"{message.Topic} at {master.BrokerName}: {sent.Status}");
    }

    private async Task RetryAsync()
    {
        await CreateAsync(PopContents.Retries, 1, "NORMAL");
        await SendAndPopAsync(PopContents.Hidden, DecadesMs);
        await SendAndPopAsync(PopContents.TriedTwice, OneSecondMs);
        await _consumer.PopAsync(Pop(PopContents.Retries), 1);
        await SendAndPopAsync(PopContents.TriedOnce, OneSecondMs);
        var retries = PopTopics.Retry(PopContents.Retries, Contents.Poppers, v2: false);
        await Eventually.TrueAsync(
            $"{retries} has both messages", async () => await cluster.Admin.GetMaxOffsetAsync(master.Address, retries, 0) == 2);

        async Task SendAndPopAsync(string text, long invisibleMs)
        {
            await SendAsync(Message(PopContents.Retries, text));
            await _consumer.PopAsync(Pop(PopContents.Retries) with { InvisibleTime = invisibleMs }, 1);
        }
    }

    /// <summary>Of five steps three are popped, and the first is acknowledged.</summary>
    private async Task PopInOrderAsync()
    {
        await CreateAsync(PopContents.Steps, 2, "FIFO");
        for (var step = 1; step <= 5; step++) await SendAsync(Message(PopContents.Steps, $"step {step}") with { ShardingKey = "a" });
        var pop = Pop(PopContents.Steps) with { Order = true };
        await _consumer.AcknowledgeAsync((await _consumer.PopAsync(pop with { QueueId = 0, MaxMsgNums = 3 }, 3))[0]);

        foreach (var text in (string[])[PopContents.Hidden, "behind the hidden one"])
            await SendAsync(Message(PopContents.Steps, text) with { ShardingKey = "b" }, PopContents.BlockedQueue);
        await _consumer.PopAsync(pop with { QueueId = PopContents.BlockedQueue, InvisibleTime = DecadesMs }, 1);
    }

    /// <summary>The first ticket of the highest priority is acknowledged.</summary>
    private async Task PopByPriorityAsync()
    {
        await CreateAsync(PopContents.Tickets, 4, "PRIORITY");
        foreach (var (number, priority) in ((int[])[1, 3, 0, 2, 3, 1]).Index())
            await SendAsync(Message(PopContents.Tickets, $"ticket {number} of priority {priority}") with { Priority = priority });
        await _consumer.AcknowledgeAsync((await _consumer.PopAsync(Pop(PopContents.Tickets), 1))[0]);
    }

    /// <summary>Of the lite topic anna two messages are popped, and the first is acknowledged; ben has no reader yet.</summary>
    private async Task ChatAsync()
    {
        await CreateAsync(PopContents.Chats, 2, "LITE");
        var group = new SubscriptionGroupConfig
        {
            GroupName = PopContents.Chatters,
            Attributes = new() { ["+" + GroupAttributes.LiteBindTopic] = PopContents.Chats },
        };
        var create = RemotingCommand.CreateRequest(RequestCode.UpdateAndCreateSubscriptiongroup, null, group.Encode());
        await cluster.Connection.DemandAsync(master.Address, create, CancellationToken.None);
        foreach (var (number, name) in ((string[])["anna", "ben", "anna", "anna", "ben"]).Index())
        {
            var properties = new Dictionary<string, string> { [MessageProperties.LiteTopic] = name };
            await SendAsync(Message(PopContents.Chats, $"line {number}") with { Properties = properties }, queue: number % 2);
        }

        await _consumer.AcknowledgeAsync((await _consumer.PopLiteAsync(["anna"], 2))[0]);
    }

    /// <summary>Two messages are due in two minutes and two in decades; the earlier of each pair is recalled.</summary>
    private async Task RecallAsync()
    {
        await CreateAsync(PopContents.Timers, 1, "DELAY");
        var options = new RocketMQProducerOptions { NameServers = cluster.Topology.NameServerList, Group = "writers" };
        await using var producer = await RocketMQProducer.StartAsync(options);
        await SendPairAsync(Contents.DueMeanwhile, DateTimeOffset.UtcNow.AddMinutes(2));
        var waiting = await SendPairAsync(Contents.NotDue, Contents.Far);
        await cluster.Admin.NameServers.SetValueAsync(PopContents.HandleSpace, master.BrokerName, waiting.RecallHandle!);

        async Task<SendResult> SendPairAsync(string text, DateTimeOffset time)
        {
            var recalled = await SendAsync(Message(PopContents.Timers, PopContents.Recalled) with { DeliverAt = time.AddSeconds(-2) });
            await producer.RecallAsync(recalled);
            return await SendAsync(Message(PopContents.Timers, text) with { DeliverAt = time });
        }
    }
}
