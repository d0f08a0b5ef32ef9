using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>A popped message with the request that acknowledges it; that request doesn't fit a message from a retry topic.</summary>
internal sealed record Popped(StoredRecord Record, AckMessageRequestHeader Ack);

/// <summary>Pops from one broker in raw requests, as a proxy does.</summary>
internal sealed class PopConsumer(BrokerReader broker)
{
    private const string ClientId = "released-tests";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Pops until so many different messages have come, and returns them in the order of their arrival.</summary>
    public Task<List<Popped>> PopAsync(PopMessageRequestHeader header, int count) => CollectAsync(header.Topic, count, async () =>
    {
        var answer = await broker.AskAsync(RequestCode.PopMessage, header.ToExtFields());
        if (answer.Code != ResponseCode.Success) return [];
        Assert.True(RequestHeader.TryRead<PopMessageResponseHeader>(answer.ExtFields, out var popped, out var problem), problem);
        var records = StoredRecord.ReadAll(answer.Body).ToList();
        return records.Select(record =>
        {
            var (queue, offset) = (record.Message.QueueId, record.Message.QueueOffset);
            var start = records.First(first => first.Message.QueueId == queue).Message.QueueOffset;
            var receipt = new PopReceipt(start, popped.PopTime, popped.InvisibleTime, popped.ReviveQid, 0, broker.Group, queue, offset);
            return new Popped(record, Ack(header.ConsumerGroup, header.Topic, receipt));
        });
    });

    /// <summary>Subscribes to lite topics of <see cref="PopContents.Chats"/>, and pops so many of their messages.</summary>
    public Task<List<Popped>> PopLiteAsync(string[] liteTopics, int count) => CollectAsync(PopContents.Chats, count, async () =>
    {
        // Before each pop, because a new leader doesn't know the subscriptions.
        var change = new LiteSubscriptionChange(LiteAction.PartialAdd, ClientId, PopContents.Chatters, PopContents.Chats, liteTopics);
        await broker.AskAsync(RequestCode.LiteSubscriptionCtl, null, new LiteSubscriptionsBody([change]).Encode());
        var header = new PopLiteMessageRequestHeader
        {
            ClientId = ClientId,
            ConsumerGroup = PopContents.Chatters,
            Topic = PopContents.Chats,
            MaxMsgNum = count,
            InvisibleTime = 10_000,
        };
        var answer = await broker.AskAsync(RequestCode.PopLiteMessage, header.ToExtFields());
        if (answer.Code != ResponseCode.Success) return [];
        Assert.True(RequestHeader.TryRead<PopLiteMessageResponseHeader>(answer.ExtFields, out var popped, out var problem), problem);
        return StoredRecord.ReadAll(answer.Body).Select(record =>
        {
            var place = record.Message.PhysicalOffset;
            var receipt = new PopReceipt(0, popped.PopTime, popped.InvisibleTime, popped.ReviveQid, 0, broker.Group, 0, place);
            return new Popped(record, Ack(header.ConsumerGroup, header.Topic, receipt) with { LiteTopic = record.LiteTopic });
        });
    });

    public async Task AcknowledgeAsync(Popped message)
    {
        var answer = await broker.AskAsync(RequestCode.AckMessage, message.Ack.ToExtFields());
        Assert.Equal((ResponseCode.Success, null), (answer.Code, answer.Remark));
    }

    private static AckMessageRequestHeader Ack(string group, string topic, PopReceipt receipt) => new()
    {
        ConsumerGroup = group,
        Topic = topic,
        QueueId = receipt.QueueId,
        Offset = receipt.QueueOffset,
        ExtraInfo = receipt.ToString(),
    };

    private static async Task<List<Popped>> CollectAsync(string topic, int count, Func<Task<IEnumerable<Popped>>> pop)
    {
        List<Popped> all = [];
        await Eventually.TrueAsync($"{count} messages of {topic} come", async () =>
        {
            // By the message's own id: one whose answer is lost comes again.
            all = [.. all.Concat(await pop()).DistinctBy(static message => message.Record.Id)];
            return all.Count >= count;
        }, Limit);
        return all;
    }
}
