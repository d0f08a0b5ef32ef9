using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

/// <summary>The thread that fills the queues stands still, as it does for moments on a busy machine.</summary>
public sealed class ReadAfterSendTests : IAsyncLifetime
{
    private readonly ManualResetEventSlim _goOn = new();
    private TestBroker _broker = null!;
    private int _announced;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync();
        _broker.Node.Store.Arrived += arrival =>
        {
            if (arrival.Topic != "orders") return;
            Interlocked.Increment(ref _announced);
            _goOn.Wait(Eventually.LongestHold);
        };
        await _broker.SentAsync("orders", "first");
        await Eventually.TrueAsync("the thread to stand still", () => Volatile.Read(ref _announced) == 1);
        await _broker.SentAsync("orders", "second", properties: TestBroker.Properties(("KEYS", "k")));
    }

    public async ValueTask DisposeAsync()
    {
        _goOn.Set();
        await _broker.DisposeAsync();
        _goOn.Dispose();
    }

    [Fact]
    public async Task The_end_of_a_queue_is_behind_an_acknowledged_message()
    {
        var answer = await AskAsync(RequestCode.GetMaxOffset, new() { { "topic", "orders" }, { "queueId", 0 } });
        Assert.Equal("2", answer.ExtFields["offset"]);
    }

    [Fact]
    public async Task The_statistics_of_a_topic_count_an_acknowledged_message()
    {
        var answer = await AskAsync(RequestCode.GetTopicStatsInfo, new() { { "topic", "orders" } });
        Assert.Equal(2, TopicStatsTable.Decode(answer.Body.Span).Queues.Sum(static queue => queue.Value.MaxOffset));
    }

    [Fact]
    public async Task An_acknowledged_message_is_found_by_its_key()
    {
        var query = new QueryMessageRequestHeader
        {
            Topic = "orders",
            Key = "k",
            MaxNum = 1,
            BeginTimestamp = 0,
            EndTimestamp = long.MaxValue,
        };
        Assert.Equal(ResponseCode.Success, (await AskAsync(RequestCode.QueryMessage, query.ToExtFields())).Code);
    }

    [Fact]
    public async Task A_pull_behind_an_acknowledged_message_keeps_its_offset()
    {
        var answer = await AskAsync(RequestCode.PullMessage, TestBroker.PullHeader("orders", offset: 2, suspendMs: 1).ToExtFields());
        Assert.Equal(ResponseCode.PullNotFound, answer.Code);
    }

    [Fact]
    public async Task A_pull_gets_an_acknowledged_message_and_waiting_consumers_still_hear_of_it()
    {
        var answer = await AskAsync(RequestCode.PullMessage, TestBroker.PullHeader("orders").ToExtFields());
        Assert.Equal(["first", "second"], MessageRecordCodec.DecodeAll(answer.Body).Select(TestBroker.Text));
        _goOn.Set();
        await Eventually.TrueAsync("the second announcement", () => Volatile.Read(ref _announced) == 2);
    }

    /// <summary>Bypasses the harness, which would fill the queues itself.</summary>
    private ValueTask<RemotingCommand> AskAsync(int code, ExtFields fields) => _broker.Client.InvokeAsync(
        _broker.Address, RemotingCommand.CreateRequest(code, fields), TestBroker.Long, Ct);
}
