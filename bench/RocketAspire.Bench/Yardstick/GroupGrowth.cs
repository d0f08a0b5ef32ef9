using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Bench.Yardstick;

/// <summary>Groups that all consume one queue. Each kind of request goes to the groups in turn.</summary>
internal sealed class GroupGrowth(GrowthRun run)
{
    private const int Repeats = 9_000;
    private const int Messages = 64;

    public static Task RunAsync(GrowthRun run) => run.MeasureKeptAsync("memory kept per group", new GroupGrowth(run).WorkAsync);

    private async Task WorkAsync()
    {
        await run.CreateTopicAsync(1).ConfigureAwait(false);
        for (var i = 0; i < Messages; i++) await run.SendAsync(0).ConfigureAwait(false);
        await run.MeasureAsync("create, one at a time", run.Size, CreateAsync, atOnce: 1).ConfigureAwait(false);
        await run.MeasureAsync("first heartbeat, which creates the retry topic", run.Size, HeartbeatAsync, atOnce: 1).ConfigureAwait(false);
        await run.MeasureAsync("heartbeat", Repeats, HeartbeatAsync).ConfigureAwait(false);
        await run.MeasureAsync("commit an offset", Repeats, CommitAsync).ConfigureAwait(false);
        await run.MeasureAsync("pull", Repeats, i => PullAsync(i, 0)).ConfigureAwait(false);
        await run.MeasureAsync("pop and acknowledge", Repeats, PopAsync).ConfigureAwait(false);
        await run.MeasureAsync("statistics of a group", Repeats, i =>
            run.AskAsync(RequestCode.GetConsumeStats, new GetConsumeStatsRequestHeader(Group(i), null).ToExtFields()))
            .ConfigureAwait(false);
        var waiting = Enumerable.Range(0, run.Size).Select(i => PullAsync(i, Messages)).ToList();
        // Answered behind them, so all pulls wait now.
        await HeartbeatAsync(0).ConfigureAwait(false);
        await run.MeasureIdleAsync("idle with a waiting pull, per second and group").ConfigureAwait(false);
        await run.SendAsync(0).ConfigureAwait(false);
        await Task.WhenAll(waiting).ConfigureAwait(false);
    }

    private string Group(int step) => GrowthRun.Name("group", step % run.Size);

    private Task<RemotingCommand> CreateAsync(int step) =>
        run.AskAsync(RequestCode.UpdateAndCreateSubscriptiongroup, null, new SubscriptionGroupConfig { GroupName = Group(step) }.Encode());

    private Task<RemotingCommand> HeartbeatAsync(int step)
    {
        SubscriptionData.TryBuild(GrowthRun.Topic, "*", null, out var subscription);
        var consumer = new ConsumerData { GroupName = Group(step), Subscriptions = [subscription!] };
        return run.AskAsync(RequestCode.HeartBeat, null, new HeartbeatData { ClientId = "growth", Consumers = [consumer] }.Encode());
    }

    private Task<RemotingCommand> CommitAsync(int step) => run.AskAsync(
        RequestCode.UpdateConsumerOffset,
        new UpdateConsumerOffsetRequestHeader(Group(step), GrowthRun.Topic, 0, step / run.Size).ToExtFields());

    private Task<RemotingCommand> PullAsync(int step, long offset) => run.AskAsync(
        RequestCode.PullMessage,
        new PullMessageRequestHeader
        {
            ConsumerGroup = Group(step),
            Topic = GrowthRun.Topic,
            QueueOffset = offset,
            MaxMsgNums = 1,
            Subscription = "*",
            SysFlag = PullSysFlag.Subscription | PullSysFlag.Suspend,
            SuspendTimeoutMillis = 60_000,
        }.ToExtFields());

    private async Task PopAsync(int step)
    {
        var header = new PopMessageRequestHeader { ConsumerGroup = Group(step), Topic = GrowthRun.Topic, MaxMsgNums = 1 };
        var answer = await run.AskAsync(RequestCode.PopMessage, header.ToExtFields()).ConfigureAwait(false);
        var (fields, offset) = (answer.ExtFields, MessageRecordCodec.DecodeAll(answer.Body)[0].QueueOffset);
        var receipt = new PopReceipt(
            offset, fields.GetInt64("popTime", 0), header.InvisibleTime, (int)fields.GetInt64("reviveQid", 0), 0, "a", 0, offset);
        var ack = new AckMessageRequestHeader
        {
            ConsumerGroup = header.ConsumerGroup,
            Topic = header.Topic,
            ExtraInfo = receipt.ToString(),
            Offset = offset,
        };
        await run.AskAsync(RequestCode.AckMessage, ack.ToExtFields()).ConfigureAwait(false);
    }
}
