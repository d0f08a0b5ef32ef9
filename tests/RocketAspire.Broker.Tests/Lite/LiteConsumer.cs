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

    public string LiteTopic => MessageProperties.Get(Record.Properties.Span, MessageProperties.LiteTopic)!;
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

    public static async Task CreateTopicAsync(TestBroker broker, string attributes = "+message.type=LITE")
    {
        var header = new CreateTopicRequestHeader
        {
            Topic = Topic,
            ReadQueueNums = 4,
            WriteQueueNums = 4,
            Perm = PermName.ReadWrite,
            Attributes = attributes,
        };
        var created = await broker.InvokeAsync(RequestCode.UpdateAndCreateTopic, header.ToExtFields());
        Assert.Equal((ResponseCode.Success, null), (created.Code, created.Remark));
    }

    public static async Task CreateGroupAsync(TestBroker broker, params (string Name, string Value)[] attributes)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = Topic };
        foreach (var (name, value) in attributes) all["+" + name] = value;
        var config = new SubscriptionGroupConfig { GroupName = Group, Attributes = all };
        var created = await broker.InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroup, null, config.Encode());
        Assert.Equal((ResponseCode.Success, null), (created.Code, created.Remark));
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

    public async Task SubscribeAsync(params string[] liteTopics)
    {
        var told = await TellAsync(LiteAction.PartialAdd, null, liteTopics);
        Assert.Equal((ResponseCode.Success, null), (told.Code, told.Remark));
    }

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
        Assert.Equal((ResponseCode.Success, "FOUND"), (response.Code, response.Remark));
        return Read(response);
    }

    public async Task<List<string>> TextsAsync(int max = 32) => (await PoppedAsync(max)).ConvertAll(static message => message.Text);

    public async Task AckedAsync(LiteMessage message)
    {
        var response = await broker.InvokeAsync(
            RequestCode.AckMessage,
            new AckMessageRequestHeader
            {
                ConsumerGroup = group,
                Topic = Topic,
                ExtraInfo = message.Receipt.ToString(),
                Offset = message.Receipt.QueueOffset,
                LiteTopic = message.LiteTopic,
            }.ToExtFields()
        );
        Assert.Equal((ResponseCode.Success, null), (response.Code, response.Remark));
    }

    public async Task ChangedAsync(LiteMessage message, long invisibleMs, bool suspend)
    {
        var response = await broker.InvokeAsync(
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
        );
        Assert.Equal((ResponseCode.Success, null), (response.Code, response.Remark));
    }

    private static List<LiteMessage> Read(RemotingCommand response)
    {
        Assert.True(RequestHeader.TryRead<PopLiteMessageResponseHeader>(response.ExtFields, out var header, out var problem), problem);
        var tries = header.OrderCountInfo!.Split(';');
        return
        [
            .. MessageRecordCodec.DecodeAll(response.Body).Select(record =>
            {
                var place = MessageProperties.Get(record.Properties.Span, MessageProperties.InnerMultiQueueOffset)!;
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
