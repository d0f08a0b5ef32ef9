using System.Collections.Concurrent;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.OnApache;

/// <summary>
/// Combined messages meet the same checks, timeouts and errors as single ones, also where Apache treats a batch differently.
/// </summary>
public sealed class CombinedSendChecksTests : OnScriptedCluster
{
    private const int Burst = 400;

    private static readonly RocketMQMessage Message = new(ScriptedCluster.Topic, "x"u8.ToArray());

    private readonly ConcurrentQueue<Send> _sends = [];
    private Func<Send, ValueTask<(int Code, string? Remark)>> _answer = static _ => new((ResponseCode.Success, null));

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Broker.Script = async (_, request, work) =>
        {
            if (request.Code != RequestCode.SendMessageV2) return await work();
            var isBatch = request.ExtFields.GetBoolean("m", false);
            var count = isBatch && BatchMessageCodec.TryDecode(request.Body, int.MaxValue, out var messages) ? messages.Count : 1;
            var send = new Send(count, request.ExtFields["i"] ?? "", request.Body.Length);
            _sends.Enqueue(send);
            var (code, remark) = await _answer(send);
            var answer = request.CreateResponse(code, remark);
            new SendMessageResponseHeader { MsgId = "id" }.AddTo(answer.ExtFields);
            return answer;
        };
    }

    [Fact]
    public async Task No_message_waits_for_the_answers_of_a_slow_broker()
    {
        await using var producer = await StartAsync(Message);
        var open = new TaskCompletionSource();
        _answer = async _ =>
        {
            await open.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
            return (ResponseCode.Success, null);
        };

        var sends = SendAsync(producer, Message);
        await Eventually.TrueAsync("all messages at the broker", () => _sends.Sum(static send => send.Count) == 1 + Burst);
        open.SetResult();

        Assert.All(await sends, static result => Assert.True(result.IsAcknowledged));
        Assert.Equal(1 + Burst, _sends.Sum(static send => send.Count));
    }

    /// <summary>The scripted broker doesn't know SEND_BATCH_MESSAGE, whose topic the ACL of Apache 4.9 doesn't check.</summary>
    [Fact]
    public async Task A_signed_combined_request_has_the_code_of_a_single_send_no_id_and_fits_a_limit_of_64_KiB()
    {
        var large = Message with { Body = new byte[3000] };
        await using var producer = await StartAsync(large);

        await SendUntilCombinedAsync(producer, large);

        Assert.All(_sends.Where(static send => send.Count > 1), static send => Assert.Equal("WAIT\u0001true", send.Properties));
        Assert.InRange(_sends.Max(static send => send.Bytes), 6000, 60_000);
    }

    [Theory]
    [InlineData(ResponseCode.MessageIllegal, "no batches here")]
    [InlineData(ResponseCode.SystemError, "java.lang.RuntimeException: message body size exceeded")]
    public async Task The_messages_of_a_refused_batch_are_sent_one_by_one_without_using_up_an_attempt(int code, string remark)
    {
        await using var producer = await StartAsync(Message);
        _answer = send => new(send.Count > 1 ? (code, remark) : (ResponseCode.Success, null));

        var sent = await SendUntilCombinedAsync(producer, Message);

        Assert.Equal(1 + sent, _sends.Count(static send => send.Count == 1));
    }

    [Fact]
    public async Task A_topic_that_demands_keys_refuses_each_message_without_one()
    {
        _answer = static send => new(send.Count > 1 || send.Properties.Contains("KEYS", StringComparison.Ordinal)
            ? (ResponseCode.Success, null)
            : (ResponseCode.MessageIllegal, "no key"));
        await using var producer = await StartAsync(Message with { Keys = ["k"] });

        await Assert.ThrowsAsync<RocketMQResponseException>(() => SendAsync(producer, Message));

        Assert.Equal(Enumerable.Repeat(1, 1 + Burst), _sends.Select(static send => send.Count));
    }

    [Theory]
    [InlineData("INNER_MULTI_DISPATCH", 10, null)]
    [InlineData("__STARTDELIVERTIME", 10, null)]
    [InlineData("own", 32_000, null)]
    [InlineData("own", 10, "MQ_INST_1_a")]
    public async Task Messages_that_a_broker_may_treat_differently_in_a_batch_travel_alone(string property, int length, string? instance)
    {
        var message = Message with { Properties = new Dictionary<string, string> { [property] = new('a', length) } };
        await using var producer = await StartAsync(message, instance);

        await SendAsync(producer, message);

        Assert.Equal(Enumerable.Repeat(1, 1 + Burst), _sends.Select(static send => send.Count));
    }

    private static Task<SendResult[]> SendAsync(RocketMQProducer producer, RocketMQMessage message) =>
        Task.WhenAll(Enumerable.Range(0, Burst).Select(_ => producer.SendAsync(message, Ct).AsTask()));

    /// <summary>Whether messages leave together depends on the threads. Returns the number of messages.</summary>
    private async Task<int> SendUntilCombinedAsync(RocketMQProducer producer, RocketMQMessage message)
    {
        var sent = 0;
        await Eventually.TrueAsync("a combined request", async () =>
        {
            sent += (await SendAsync(producer, message)).Length;
            return _sends.Any(static send => send.Count > 1);
        });
        return sent;
    }

    private async Task<RocketMQProducer> StartAsync(RocketMQMessage first, string? instance = null)
    {
        var options = Cluster.Producer() with
        {
            Credentials = new("an-account", "its secret"),
            MaxRetries = 0,
            RequestTimeout = TimeSpan.FromSeconds(30),
            SendTimeout = TimeSpan.FromSeconds(60),
            NamespaceV2 = instance,
        };
        var producer = await RocketMQProducer.StartAsync(options, Ct);
        await producer.SendAsync(first, Ct);
        return producer;
    }

    private sealed record Send(int Count, string Properties, int Bytes);
}
