using System.Buffers;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class CombinedSendTests
{
    private const int Sends = 20;

    [Fact]
    public async Task Sends_that_arrive_together_share_a_write_and_each_has_its_own_answer()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(device: device);
        await broker.CreateTopicAsync("orders", queues: 2);
        using var producer = await ConnectAsync(broker);
        var before = device.Writes;

        await producer.GetStream().WriteAsync(Frames(), Ct);
        var answers = await AnswersAsync(producer.GetStream());

        Assert.Equal(1, device.Writes - before);
        Assert.All(answers, static answer => Assert.Equal((ResponseCode.Success, null), answer.Outcome()));
        Assert.Equal(Enumerable.Range(0, Sends), answers.Select(static answer => answer.Opaque));
        Assert.Equal(
            Enumerable.Range(0, Sends).Select(static i => (i % 2, (long)i / 2)),
            answers.Select(static answer =>
            {
                var header = answer.Header<SendMessageResponseHeader>();
                return (header.QueueId, header.QueueOffset);
            }));
        Assert.Equal(
            Enumerable.Range(0, Sends / 2).Select(static i => $"m{i * 2}"),
            (await broker.ArrivedAsync("orders", Sends / 2)).Select(TestBroker.Text));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("session-1", false)]
    public async Task Messages_of_a_queue_stand_side_by_side_in_the_log_unless_a_lite_topic_needs_their_order(string? lite, bool byQueue)
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders", queues: 2);
        using var producer = await ConnectAsync(broker);

        await producer.GetStream().WriteAsync(Frames(lite is null ? null : TestBroker.Properties((MessageProperties.LiteTopic, lite))), Ct);
        await AnswersAsync(producer.GetStream());

        var records = (await broker.ArrivedAsync("orders", Sends / 2)).Concat(await broker.ArrivedAsync("orders", Sends / 2, queueId: 1));
        Assert.Equal(
            Enumerable.Range(0, Sends).OrderBy(i => byQueue ? i % 2 : 0).Select(static i => $"m{i}"),
            records.OrderBy(static record => record.PhysicalOffset).Select(TestBroker.Text));
    }

    [Fact]
    public async Task A_send_that_arrives_alone_is_written_at_once()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(device: device);
        await broker.CreateTopicAsync("orders", queues: 2);
        for (var i = 0; i < 3; i++)
        {
            var before = device.Writes;
            await broker.SentAsync("orders", "alone");
            Assert.Equal(1, device.Writes - before);
        }
    }

    [Fact]
    public async Task When_the_write_fails_all_its_sends_are_refused_and_none_is_stored()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(device: device);
        await broker.CreateTopicAsync("orders", queues: 2);
        using var producer = await ConnectAsync(broker);
        device.FailWrites = true;
        await producer.GetStream().WriteAsync(Frames(), Ct);
        Assert.All(await AnswersAsync(producer.GetStream()), static answer => Assert.Equal(ResponseCode.SystemError, answer.Code));

        device.FailWrites = false;
        Assert.Equal(0, (await broker.SentAsync("orders", "next")).QueueOffset);
        Assert.Equal(["next"], (await broker.PulledAsync("orders")).Select(TestBroker.Text));
    }

    [Fact]
    public async Task With_SYNC_FLUSH_no_send_is_answered_before_the_disk_has_all_of_them()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(TestBroker.WithSyncFlush, device: device);
        await broker.CreateTopicAsync("orders", queues: 2);
        using var producer = await ConnectAsync(broker);
        device.Block();
        await producer.GetStream().WriteAsync(Frames(), Ct);
        await Eventually.TrueAsync("the flush to begin", () => device.Waiting > 0);
        Assert.Equal(0, producer.Available);

        device.Release();
        Assert.All(await AnswersAsync(producer.GetStream()), static answer => Assert.Equal(ResponseCode.Success, answer.Code));
    }

    [Fact]
    public async Task A_request_of_another_kind_sees_the_sends_that_came_before_it()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders", queues: 2);
        using var producer = await ConnectAsync(broker);
        var frames = new ArrayBufferWriter<byte>();
        Write(frames, Send(0), 0);
        Write(frames, RemotingCommand.CreateRequest(RequestCode.GetBrokerRuntimeInfo), 1);
        Write(frames, Send(2), 2);
        await producer.GetStream().WriteAsync(frames.WrittenMemory, Ct);
        Assert.Equal([0, 1, 2], (await AnswersAsync(producer.GetStream(), 3)).Select(static answer => answer.Opaque));
    }

    private static async Task<TcpClient> ConnectAsync(TestBroker broker)
    {
        var client = new TcpClient();
        await client.ConnectAsync(broker.Node.Endpoint, Ct);
        return client;
    }

    private static ReadOnlyMemory<byte> Frames(string? properties = null)
    {
        var frames = new ArrayBufferWriter<byte>();
        for (var i = 0; i < Sends; i++) Write(frames, Send(i, properties), i);
        return frames.WrittenMemory;
    }

    private static RemotingCommand Send(int number, string? properties = null) => RemotingCommand.CreateRequest(
        RequestCode.SendMessageV2, (TestBroker.Header("orders", number % 2) with { Properties = properties }).ToExtFieldsV2(),
        Encoding.UTF8.GetBytes($"m{number}"));

    private static void Write(ArrayBufferWriter<byte> frames, RemotingCommand request, int opaque)
    {
        request.Opaque = opaque;
        new RemotingFrameWriter().Write(frames, request);
    }

    private static async Task<List<RemotingCommand>> AnswersAsync(NetworkStream stream, int count = Sends)
    {
        var answers = new List<RemotingCommand>();
        var received = new byte[64 * 1024];
        var length = 0;
        while (answers.Count < count)
        {
            length += await stream.ReadAsync(received.AsMemory(length), Ct).AsTask().WaitAsync(TestBroker.Long, Ct);
            answers.Clear();
            var rest = new ReadOnlyMemory<byte>(received, 0, length);
            while (RemotingFrame.TryReadInPlace(ref rest, RemotingFrame.MaxLength, out var answer)) answers.Add(answer);
        }

        return answers;
    }
}
