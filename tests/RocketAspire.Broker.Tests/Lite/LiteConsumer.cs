using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Tests.Lite;

internal sealed record LiteMessage(MessageRecord Record, PopReceipt Receipt, int Tries)
{
    public string Text => TestBroker.Text(Record);

    public string LiteTopic => Record.Property(MessageProperties.LiteTopic)!;
}

/// <summary>Speaks as a proxy of 5.5 does for one client that reads lite topics.</summary>
internal sealed class LiteConsumer(TestBroker broker, string clientId = "client-1", string group = LiteConsumer.Group)
{
    public const string Group = "readers";
    public const string Topic = "chats";

    public RemotingClient? Client { get; init; }

    public string? AttemptId { get; set; }

    public static async Task<TestBroker> StartBrokerAsync(
        Func<Settings.BrokerOptions, Settings.BrokerOptions>? change = null, TestSupport.TemporaryFolder? folder = null)
    {
        var broker = await TestBroker.StartAsync(change, folder);
        await CreateTopicAsync(broker);
        await CreateGroupAsync(broker);
        return broker;
    }

    public static Task CreateTopicAsync(TestBroker broker, string attributes = "+message.type=LITE") =>
        broker.CreateTopicAsync(Topic, attributes: attributes);

    public static async Task CreateGroupAsync(TestBroker broker, params (string Name, string Value)[] attributes)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = Topic };
        foreach (var (name, value) in attributes) all["+" + name] = value;
        await broker.PutGroupAsync(new() { GroupName = Group, Attributes = all }).SucceedsAsync();
    }

    public static Task SendAsync(TestBroker broker, string liteTopic, params string[] texts) => SendToAsync(broker, liteTopic, 0, texts);

    /// <summary>Sends each to the next queue, as a producer would that doesn't look at lite topics.</summary>
    public static async Task SendToAsync(TestBroker broker, string liteTopic, int step, params string[] texts)
    {
        for (var i = 0; i < texts.Length; i++)
        {
            var properties = TestBroker.Properties((MessageProperties.LiteTopic, liteTopic));
            await broker.SentAsync(Topic, texts[i], queueId: i * step % 4, properties);
        }
    }

    public Task<RemotingCommand> TellAsync(LiteAction action, LiteStart? start, params string[] liteTopics) => broker.InvokeAsync(
        RequestCode.LiteSubscriptionCtl,
        null,
        new LiteSubscriptionsBody([new(action, clientId, group, Topic, liteTopics, start)]).Encode(),
        Client);

    public Task SubscribeAsync(params string[] liteTopics) => TellAsync(LiteAction.PartialAdd, null, liteTopics).SucceedsAsync();

    public Task<RemotingCommand> PopAsync(int max = 32, long pollMs = 0, long invisibleMs = 60_000) => broker.InvokeAsync(
        RequestCode.PopLiteMessage,
        new PopLiteMessageRequestHeader
        {
            ClientId = clientId,
            AttemptId = AttemptId,
            ConsumerGroup = group,
            Topic = Topic,
            MaxMsgNum = max,
            PollTime = pollMs,
            InvisibleTime = invisibleMs,
            BornTime = broker.NowMs,
        }.ToExtFields(),
        null,
        Client);

    /// <summary>Pops, waiting for a moment, and insists on messages.</summary>
    public async Task<List<LiteMessage>> PoppedAsync(int max = 32, long invisibleMs = 60_000)
    {
        var response = await PopAsync(max, pollMs: 10_000, invisibleMs);
        Assert.Equal((ResponseCode.Success, "FOUND"), response.Outcome());
        return Read(response);
    }

    public async Task<List<string>> TextsAsync(int max = 32) => (await PoppedAsync(max)).ConvertAll(static message => message.Text);

    public async Task AckedAsync(LiteMessage message)
    {
        await broker.InvokeAsync(
            RequestCode.AckMessage,
            new AckMessageRequestHeader
            {
                ConsumerGroup = group,
                Topic = Topic,
                ExtraInfo = message.Receipt.ToString(),
                Offset = message.Receipt.QueueOffset,
                LiteTopic = message.LiteTopic,
            }.ToExtFields()
        ).SucceedsAsync();
    }

    public async Task ChangedAsync(LiteMessage message, long invisibleMs, bool suspend)
    {
        await broker.InvokeAsync(
            RequestCode.ChangeMessageInvisibletime,
            new ChangeInvisibleTimeRequestHeader
            {
                ConsumerGroup = group,
                Topic = Topic,
                ExtraInfo = message.Receipt.ToString(),
                Offset = message.Receipt.QueueOffset,
                InvisibleTime = invisibleMs,
                LiteTopic = message.LiteTopic,
                Suspend = suspend,
            }.ToExtFields()
        ).SucceedsAsync();
    }

    private static List<LiteMessage> Read(RemotingCommand response)
    {
        var header = response.Header<PopLiteMessageResponseHeader>();
        var tries = header.OrderCountInfo!.Split(';');
        return
        [
            .. MessageRecordCodec.DecodeAll(response.Body).Select(record =>
            {
                var place = record.Property(MessageProperties.InnerMultiQueueOffset)!;
                var offset = long.Parse(place, CultureInfo.InvariantCulture);
                var entry = Array.Find(tries, one => one.StartsWith($"0 qo0%{place} ", StringComparison.Ordinal));
                return new LiteMessage(
                    record,
                    new PopReceipt(0, header.PopTime, header.InvisibleTime, header.ReviveQid, 0, "broker-a", 0, offset),
                    int.Parse(entry?.Split(' ')[2] ?? "0", CultureInfo.InvariantCulture)
                );
            }),
        ];
    }
}
