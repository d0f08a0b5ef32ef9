using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Long.Tests.ModelSteps;

namespace RocketAspire.Client.Long.Tests;

/// <summary>Members that pop against brokers that misbehave. ROCKETASPIRE_CLIENT_SEED repeats a run's choices.</summary>
public sealed class PopModelTests
{
    private const int Retries = 2;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan InvisibleTime = TimeSpan.FromSeconds(1);

    private readonly int _seed = Seed();

    public enum MemberKind
    {
        Handlers,
        InOrder,
        Receiver,
    }

    [Theory]
    [InlineData(MemberKind.Handlers)]
    [InlineData(MemberKind.InOrder)]
    [InlineData(MemberKind.Receiver)]
    public async Task Whatever_brokers_do_each_message_is_finished_in_its_order_and_acknowledged_only_then(MemberKind kind)
    {
        var mischief = new Mischief(_seed, CallTimeout, corrects: false);
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 2, queues: 2, Brokers);
        // A source rests for a second after a failure, so most requests must pass.
        var history = Watch(cluster, kind, mischief, isSpared: () => mischief.Draw(3) > 0);
        var isCalm = false;
        await using var first = await JoinAsync();
        await using var second = await JoinAsync();

        using var end = new CancellationTokenSource(Duration, TestClock.Current);
        await Task.WhenAll(StoreAsync(cluster, end.Token), MoveAsync(cluster, mischief, JoinAsync, null, end.Token));
        Volatile.Write(ref isCalm, true);
        await Eventually.TrueAsync("all messages to be finished", () => !history.Unfinished().Any(), TimeSpan.FromSeconds(60))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        TestContext.Current.TestOutputHelper?.WriteLine($"{history.Calls} calls, {history.DeadLetters} dead letters; {mischief}");
        AssertNone([.. history.Problems, .. history.WithoutCause(), .. history.Unfinished()]);
        Assert.True(history.DeadLetters > 0);

        async Task<IAsyncDisposable> JoinAsync() => kind == MemberKind.Receiver
            ? new Receiving(await RocketMQReceiver.StartAsync(ReceiverOptions(cluster), Ct), HandleAsync)
            : await StartAsync(ConsumerOptions(cluster, kind), HandleAsync);

        async Task<bool> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken token)
        {
            history.Begin(messages);
            // A slow handler needs a renewal.
            if (!Volatile.Read(ref isCalm) && mischief.Draw(60) == 0) await Task.Delay(InvisibleTime * 0.8, TestClock.Current, token);
            var succeeds = mischief.Draw(20) > 0 && !messages.Any(static one => one.Body.Span.StartsWith("poison"u8));
            foreach (var message in messages) history.End(message, succeeds);
            return succeeds;
        }
    }

    [Theory]
    [InlineData(MemberKind.Handlers)]
    [InlineData(MemberKind.InOrder)]
    public async Task A_member_that_has_stopped_holds_no_message(MemberKind kind)
    {
        var mischief = new Mischief(_seed, CallTimeout, corrects: false);
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 2, Brokers);
        var history = Watch(cluster, kind, mischief, isSpared: static () => true);
        var options = ConsumerOptions(cluster, kind) with { InvisibleTime = TimeSpan.FromHours(1), RequestTimeout = Eventually.Limit };
        foreach (var (name, queue) in Brokers.SelectMany(static name => new[] { (name, 0), (name, 1) }))
            cluster[name].Content.Store(queue, [.. Enumerable.Range(0, 200).Select(number => $"{name}-{queue}-{number}")]);
        var (enough, stopAt) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), 1 + mischief.Draw(40));

        await using (await StartAsync(options with { StopGrace = TimeSpan.FromMilliseconds(20) }, HandleAsync))
            await enough.Task.SoonAsync();

        AssertNone([.. history.Problems, .. history.WithoutCause(), .. history.HeldFor(TimeSpan.FromMinutes(1))]);
        Assert.Contains(Brokers, name => cluster[name].Count(RequestCode.PopMessage) > 0);

        async Task<bool> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken token)
        {
            history.Begin(messages);
            var isLate = history.Calls >= stopAt;
            if (isLate) enough.TrySetResult();
            // Around the stop, some handlers end only when it cancels them.
            var work = isLate && mischief.Draw(3) == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(mischief.Draw(3));
            await Task.Delay(work, TestClock.Current, token);
            var succeeds = mischief.Draw(5) > 0;
            foreach (var message in messages) history.End(message, succeeds);
            return succeeds;
        }
    }

    private static PopHistory Watch(ScriptedCluster cluster, MemberKind kind, Mischief mischief, Func<bool> isSpared)
    {
        List<ScriptedBroker> brokers = [.. Brokers.Select(name => cluster[name])];
        var history = new PopHistory(brokers, kind == MemberKind.InOrder, Retries);
        foreach (var broker in brokers)
        {
            broker.Script = (connection, request, work) =>
            {
                history.Arrives(broker, request);
                // The first members must be able to join.
                return history.Calls == 0 || isSpared() ? work() : mischief.AnswerAsync(broker, connection, request, work);
            };
        }

        return history;
    }

    private RocketMQConsumerOptions ConsumerOptions(ScriptedCluster cluster, MemberKind kind) => cluster.Consumer() with
    {
        Pop = true,
        Orderly = kind == MemberKind.InOrder,
        ConsumeBatchSize = int.IsEvenInteger(_seed) ? 1 : 3,
        Concurrency = 4,
        InvisibleTime = InvisibleTime,
        MaxReconsumeTimes = Retries,
        RequestTimeout = CallTimeout,
        PollTimeout = TimeSpan.FromMilliseconds(200),
        RouteInterval = TimeSpan.FromMilliseconds(300),
        SuspendTime = TimeSpan.FromMilliseconds(20),
        PullBatchSize = 4,
    };

    private static RocketMQReceiverOptions ReceiverOptions(ScriptedCluster cluster) => new()
    {
        NameServers = cluster.NameServers,
        Group = "consumers",
        Subscriptions = [ScriptedCluster.Topic],
        ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        InvisibleTime = InvisibleTime,
        MaxReconsumeTimes = Retries,
        RequestTimeout = CallTimeout,
        RouteInterval = TimeSpan.FromMilliseconds(300),
    };

    private static async Task<RocketMQConsumer> StartAsync(
        RocketMQConsumerOptions options, Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, Task<bool>> handle) =>
        await RocketMQConsumer.StartBatchAsync(options, async (messages, token) => await handle(messages, token)
            ? ConsumeResult.Success
            : throw new InvalidOperationException("by chance, or poison"), Ct);

    /// <summary>Adds a message to each queue in each round. No handler can finish one of them in every tenth round.</summary>
    private static async Task StoreAsync(ScriptedCluster cluster, CancellationToken end)
    {
        for (var round = 0; round == 0 || !end.IsCancellationRequested; round++)
        {
            foreach (var name in Brokers)
            {
                cluster[name].Content.Store(0, $"{(round % 10 == 0 ? "poison" : "plain")}-{name}-0-{round}");
                cluster[name].Content.Store(1, $"plain-{name}-1-{round}");
            }

            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(40));
        }
    }

    private void AssertNone(List<string> problems) =>
        Assert.True(problems.Count == 0, $"ROCKETASPIRE_CLIENT_SEED={_seed}:\n{string.Join('\n', problems.Take(20))}");

    /// <summary>An application that settles each message of a receiver.</summary>
    private sealed class Receiving : IAsyncDisposable
    {
        private readonly RocketMQReceiver _receiver;
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _running;

        public Receiving(RocketMQReceiver receiver, Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, Task<bool>> handle)
        {
            _receiver = receiver;
            _running = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RunAsync(handle)));
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _running;
            await _receiver.DisposeAsync();
            _stop.Dispose();
        }

        private async Task RunAsync(Func<IReadOnlyList<RocketMQReceivedMessage>, CancellationToken, Task<bool>> handle)
        {
            while (!_stop.IsCancellationRequested)
            {
                try
                {
                    foreach (var message in await _receiver.ReceiveAsync(2, TimeSpan.FromMilliseconds(200), _stop.Token))
                    {
                        if (message.InvisibleUntil < TestClock.Now + (InvisibleTime / 2))
                            await _receiver.RenewAsync(message, null, _stop.Token);
                        if (await handle([message], _stop.Token)) await _receiver.CompleteAsync(message, _stop.Token);
                        else await _receiver.RetryAfterAsync(message, TimeSpan.FromMilliseconds(20), _stop.Token);
                    }
                }
                catch (Exception e) when (e is RocketMQException || (e is OperationCanceledException && _stop.IsCancellationRequested))
                {
                    // The messages come again after their invisible time. A refusal ends a call at once.
                    await TestClock.DelayAsync(TimeSpan.FromMilliseconds(10));
                }
            }
        }
    }
}
