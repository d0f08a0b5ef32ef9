using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Bench.Yardstick;

/// <summary>One client that reads all lite topics of a topic, then clients of another group that read ten each.</summary>
internal sealed class LiteGrowth(GrowthRun run)
{
    private const int Repeats = 2_000;
    private const int LiteTopicsPerClient = 10;

    // The client that reads everything has its group's name.
    private const string One = "one";
    private const string Many = "many";

    public static Task RunAsync(GrowthRun run) => run.MeasureKeptAsync("memory kept per lite topic", new LiteGrowth(run).WorkAsync);

    private static string LiteTopic(int number) => GrowthRun.Name("session", number);

    private async Task WorkAsync()
    {
        await run.CreateTopicAsync(4, "+message.type=LITE").ConfigureAwait(false);
        await CreateGroupAsync(One).ConfigureAwait(false);
        await CreateGroupAsync(Many).ConfigureAwait(false);
        await run.MeasureAsync("send to a new lite topic", run.Size, SendAsync).ConfigureAwait(false);
        await run.MeasureAsync("subscribe to one more", run.Size, i => SubscribeAsync(One, One, [LiteTopic(i)])).ConfigureAwait(false);
        await run.MeasureAsync("drain, per message", run.Size, async () =>
        {
            for (var left = run.Size; left > 0;) left -= await ConsumeAsync(One, One).ConfigureAwait(false);
        }).ConfigureAwait(false);
        await run.MeasureAsync("pop that finds nothing", Repeats, _ =>
            run.AskAsync(RequestCode.PopLiteMessage, Pop(One, One, 0), expected: ResponseCode.PollingTimeout)).ConfigureAwait(false);
        await run.MeasureAsync("send, pop and acknowledge one", Repeats, i => PassAsync(One, One, i), atOnce: 1).ConfigureAwait(false);

        var clients = run.Size / LiteTopicsPerClient;
        for (var client = 0; client < clients; client++)
        {
            string[] names = [.. Enumerable.Range(client * LiteTopicsPerClient, LiteTopicsPerClient).Select(LiteTopic)];
            await SubscribeAsync(Many, GrowthRun.Name(Many, client), names, new(LiteStartKind.Policy, LiteStart.End)).ConfigureAwait(false);
        }

        await run.MeasureAsync(
            "the same, with a client per ten lite topics",
            Repeats,
            i => PassAsync(Many, GrowthRun.Name(Many, i % clients), i % clients * LiteTopicsPerClient),
            atOnce: 1).ConfigureAwait(false);
        await run.MeasureIdleAsync("idle, per second and lite topic").ConfigureAwait(false);
    }

    private Task<RemotingCommand> CreateGroupAsync(string group) => run.AskAsync(
        RequestCode.UpdateAndCreateSubscriptiongroup,
        null,
        new SubscriptionGroupConfig
        {
            GroupName = group,
            Attributes = new(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = GrowthRun.Topic },
        }.Encode());

    private Task SendAsync(int number) => run.SendAsync(number % 4, $"{MessageProperties.LiteTopic}\u0001{LiteTopic(number)}\u0002");

    private Task<RemotingCommand> SubscribeAsync(string group, string client, string[] names, LiteStart? start = null) => run.AskAsync(
        RequestCode.LiteSubscriptionCtl,
        null,
        new LiteSubscriptionsBody([new(LiteAction.PartialAdd, client, group, GrowthRun.Topic, names, start)]).Encode());

    /// <summary>The pop comes first, so that it waits for the message.</summary>
    private Task PassAsync(string group, string client, int number) => Task.WhenAll(ConsumeAsync(group, client), SendAsync(number));

    private async Task<int> ConsumeAsync(string group, string client)
    {
        var answer = await run.AskAsync(RequestCode.PopLiteMessage, Pop(group, client, 60_000)).ConfigureAwait(false);
        var popTime = answer.ExtFields.GetInt64("popTime", 0);
        var records = MessageRecordCodec.DecodeAll(answer.Body);
        await Task.WhenAll(records.Select(record => run.AskAsync(
            RequestCode.AckMessage,
            new AckMessageRequestHeader
            {
                ConsumerGroup = group,
                Topic = GrowthRun.Topic,
                ExtraInfo = new PopReceipt(0, popTime, 60_000, PopReceipt.OrderReviveQid, 0, "a", 0, record.PhysicalOffset).ToString(),
                Offset = record.PhysicalOffset,
                LiteTopic = MessageProperties.Get(record.Properties.Span, MessageProperties.LiteTopic),
            }.ToExtFields()))).ConfigureAwait(false);
        return records.Count;
    }

    private static ExtFields Pop(string group, string client, long waitMs) => new PopLiteMessageRequestHeader
    {
        ClientId = client,
        ConsumerGroup = group,
        Topic = GrowthRun.Topic,
        MaxMsgNum = 32,
        InvisibleTime = 60_000,
        PollTime = waitMs,
    }.ToExtFields();
}
