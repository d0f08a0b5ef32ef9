using System.Collections.Concurrent;
using Polly;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class UnacknowledgedSendTests : OnStubCluster
{
    private static readonly RocketMQMessage Message = new("T", new byte[1]);

    private readonly ConcurrentQueue<RemotingCommand> _ends = new();
    private int _stored;
    private int _probes;

    [Theory]
    [InlineData(ResponseCode.FlushDiskTimeout, "FlushDiskTimeout")]
    [InlineData(ResponseCode.SlaveNotAvailable, "SlaveNotAvailable")]
    [InlineData(ResponseCode.FlushSlaveTimeout, "FlushSlaveTimeout")]
    public async Task The_exception_says_that_the_message_may_be_stored_and_what_to_do(int code, string status)
    {
        await using var producer = await StartAsync(_ => code);

        var e = await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(Message, Ct));

        Assert.Equal((true, true, false, code, 1), (e.IsTransient, e.MayBeStored, e.RanOutOfTime, e.Code, _stored));
        Assert.Contains("may have stored it", e.Message);
        Assert.Contains(status, e.Message);
        Assert.Contains("report a failure or send it again", e.Message);
    }

    [Theory]
    [InlineData("queue")]
    [InlineData("batch")]
    [InlineData("typed")]
    [InlineData("ordered")]
    [InlineData("delayed")]
    [InlineData("reply")]
    public async Task Each_kind_of_send_throws_unless_the_option_is_off(string kind)
    {
        await using var usual = await StartAsync(static _ => ResponseCode.SlaveNotAvailable);
        await using var lenient = await StartAsync(
            static _ => ResponseCode.SlaveNotAvailable, static options => options with { ThrowIfUnacknowledged = false });

        await Assert.ThrowsAsync<RocketMQSendException>(async () => await SendAsync(usual, kind));
        Assert.Equal(SendStatus.SlaveNotAvailable, (await SendAsync(lenient, kind)).Status);
    }

    [Fact]
    public async Task A_reply_needs_no_probe_and_does_not_lift_the_bound_on_copies()
    {
        await using var producer = await StartAsync(static number => number == 4 ? ResponseCode.Success : ResponseCode.SlaveNotAvailable);
        for (var i = 0; i < 3; i++) await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(Message, Ct));

        Assert.Equal(SendStatus.Ok, (await SendAsync(producer, "reply")).Status);
        Assert.Equal(0, _probes);

        await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(Message, Ct));
        Assert.Equal((5, 1), (_stored, _probes));
    }

    [Fact]
    public async Task Each_of_many_concurrent_sends_throws()
    {
        await using var producer = await StartAsync(static _ => ResponseCode.FlushSlaveTimeout);

        await Task.WhenAll(Enumerable.Range(0, 100).Select(
            _ => Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(Message, Ct))));
    }

    [Fact]
    public async Task A_pipeline_with_retries_stores_no_further_copy()
    {
        var pipeline = new ResiliencePipelineBuilder().AddRetry(new() { Delay = TimeSpan.Zero }).Build();
        await using var producer = await StartAsync(
            static _ => ResponseCode.SlaveNotAvailable, options => options with { SendPipeline = pipeline });

        await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(Message, Ct));

        Assert.Equal(1, _stored);
    }

    [Fact]
    public async Task A_transactional_send_rolls_its_message_back_and_skips_the_local_transaction()
    {
        await using var producer = await StartAsync(
            static _ => ResponseCode.SlaveNotAvailable,
            static options => options with { TransactionChecker = static (_, _) => new(TransactionState.Unknown) });
        var hasRun = false;

        await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendInTransactionAsync(Message, Execute, Ct));

        Assert.False(hasRun);
        Assert.Equal($"{MessageSysFlag.TransactionRollback}", Assert.Single(_ends).ExtFields["commitOrRollback"]);

        ValueTask<TransactionState> Execute(string id, CancellationToken token)
        {
            hasRun = true;
            return new(TransactionState.Commit);
        }
    }

    [Fact]
    public async Task A_request_still_waits_for_its_reply()
    {
        await using var producer = await StartAsync(static _ => ResponseCode.SlaveNotAvailable);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Ct);

        var request = producer.RequestAsync(Message, TimeSpan.FromMinutes(5), cancel.Token).AsTask();
        await Eventually.TrueAsync("the stored request", () => Task.FromResult(Volatile.Read(ref _stored) == 1));
        // The broker answers in order, so the request's send has its answer after this one.
        await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(Message, Ct));
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
    }

    private static ValueTask<SendResult> SendAsync(RocketMQProducer producer, string kind) => kind switch
    {
        "queue" => producer.SendAsync(Message, new MessageQueue("T", "broker-a", 0), Ct),
        "batch" => producer.SendBatchAsync([Message, Message], Ct),
        "typed" => producer.SendAsync("T", new { Id = 1 }, Ct),
        "ordered" => producer.SendAsync(Message with { ShardingKey = "ann" }, Ct),
        "delayed" => producer.SendAsync(Message with { DelayLevel = 1 }, Ct),
        _ => producer.ReplyAsync(Request(), new byte[1], Ct),
    };

    private static RocketMQReceivedMessage Request() => new(
        new MessageRecord
        {
            Topic = "T",
            BornHost = new(0, 1),
            StoreHost = new(0, 1),
            Properties = "CLUSTER\u0001c\u0002REPLY_TO_CLIENT\u0001asker\u0002CORRELATION_ID\u00011"u8.ToArray(),
        },
        "broker-a");

    /// <param name="codeOf">The broker's response code for its first, second and each further send.</param>
    private async Task<RocketMQProducer> StartAsync(
        Func<int, int> codeOf, Func<RocketMQProducerOptions, RocketMQProducerOptions>? configure = null)
    {
        var broker = await Cluster.ServeAsync(
            (RequestCode.SendMessageV2, Store), (RequestCode.SendBatchMessage, Store), (RequestCode.SendReplyMessageV2, Store),
            (RequestCode.EndTransaction, End));
        var nameServer = await Cluster.ServeRoutesAsync(() => StubAnswers.Route(queues: 4, ("broker-a", new() { [0] = broker })));
        var options = new RocketMQProducerOptions { NameServers = nameServer, Group = "g" };
        return await RocketMQProducer.StartAsync(configure?.Invoke(options) ?? options, Ct);

        RemotingCommand Store(RemotingCommand request)
        {
            var isProbe = request.ExtFields["f"] == $"{MessageSysFlag.TransactionRollback}";
            if (isProbe) Interlocked.Increment(ref _probes);
            return request.Stored(codeOf(Interlocked.Increment(ref _stored)));
        }

        RemotingCommand End(RemotingCommand request)
        {
            _ends.Enqueue(request);
            return request.CreateResponse(ResponseCode.Success);
        }
    }
}
