using System.Buffers;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting.Tests;

public sealed class CombinedWorkTests
{
    private const int Combining = 9002;

    [Fact]
    public async Task Requests_that_arrive_together_are_served_together_and_one_that_comes_alone_is_served_at_once()
    {
        await using var loopback = await Loopback.StartAsync([new Combiner()]);
        using var peer = await ConnectAsync(loopback);

        Assert.Equal(["alone"], await AskAsync(peer, "a"));
        Assert.Equal(["3: abc", "3: abc", "3: abc"], await AskAsync(peer, "a", "b", "c"));
        Assert.Equal(["alone"], await AskAsync(peer, "d"));
    }

    [Fact]
    public async Task So_many_requests_are_served_together_that_the_first_one_need_not_wait_long()
    {
        await using var loopback = await Loopback.StartAsync([new Combiner()]);
        using var peer = await ConnectAsync(loopback);

        var answers = await AskAsync(peer, [.. Enumerable.Repeat("x", 300)]);

        Assert.Equal(300, answers.Count);
        Assert.All(answers, static answer => Assert.True(answer == "alone" || int.Parse(answer.Split(':')[0], null) <= 32, answer));
    }

    [Fact]
    public async Task What_a_thread_writes_in_nested_scopes_has_left_when_the_outer_one_ends_and_not_before()
    {
        using var wire = new MemoryStream();
        var output = new OutputQueue(wire, new RemotingOptions());

        using (WriteScope.Begin())
        {
            using (WriteScope.Begin()) output.Write(new RemotingCommand { Opaque = 1 });
            output.Write(new RemotingCommand { Opaque = 2 });
            Assert.Equal(0, wire.Length);
        }

        var sent = new ReadOnlyMemory<byte>(wire.ToArray());
        var opaques = new List<int>();
        while (RemotingFrame.TryReadInPlace(ref sent, RemotingFrame.MaxLength, out var command)) opaques.Add(command.Opaque);
        Assert.Equal([1, 2], opaques);

        var inScopes = wire.Length;
        output.Write(new RemotingCommand { Opaque = 3 });
        await output.DrainAsync().WaitAsync(Loopback.Long, Ct);
        Assert.True(wire.Length > inScopes, "a write after the scopes was held back");
    }

    [Fact]
    public async Task A_processor_that_keeps_bodies_finds_them_as_they_were()
    {
        var kept = new List<ReadOnlyMemory<byte>>();
        await using var loopback = await Loopback.StartAsync([Processor.Of(Combining, request =>
        {
            kept.Add(request.Body);
            return request.CreateResponse(ResponseCode.Success);
        })]);
        using var peer = await ConnectAsync(loopback);
        for (var i = 0; i < 50; i++) await AskAsync(peer, $"body {i}", $"next {i}");

        Assert.Equal(
            Enumerable.Range(0, 50).SelectMany(static i => new[] { $"body {i}", $"next {i}" }),
            kept.Select(static body => Encoding.UTF8.GetString(body.Span)));
    }

    private static async Task<TcpClient> ConnectAsync(Loopback loopback)
    {
        var peer = new TcpClient();
        await peer.ConnectAsync(loopback.Endpoint, Ct);
        return peer;
    }

    /// <summary>Sends all in one piece; the bodies of the answers in the order of the questions.</summary>
    private static async Task<List<string>> AskAsync(TcpClient peer, params string[] bodies)
    {
        var frames = new ArrayBufferWriter<byte>();
        for (var i = 0; i < bodies.Length; i++)
        {
            var request = RemotingCommand.CreateRequest(Combining, body: Encoding.UTF8.GetBytes(bodies[i]));
            request.Opaque = i;
            new RemotingFrameWriter().Write(frames, request);
        }

        await peer.GetStream().WriteAsync(frames.WrittenMemory, Ct);
        var answers = new List<RemotingCommand>();
        var received = new byte[256 * 1024];
        for (var length = 0; answers.Count < bodies.Length;)
        {
            length += await peer.GetStream().ReadAsync(received.AsMemory(length), Ct).AsTask().WaitAsync(Loopback.Long, Ct);
            answers.Clear();
            var rest = new ReadOnlyMemory<byte>(received, 0, length);
            while (RemotingFrame.TryReadInPlace(ref rest, RemotingFrame.MaxLength, out var answer)) answers.Add(answer);
        }

        return [.. answers.OrderBy(static answer => answer.Opaque).Select(static answer => Encoding.UTF8.GetString(answer.Body.Span))];
    }

    private sealed class Combiner : IRequestProcessor
    {
        public int Code => Combining;

        public bool KeepsBody => false;

        public async ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection,
            RemotingCommand request,
            CancellationToken cancellationToken
        )
        {
            var answer = connection.Gather(static _ => new Joined()) is { } joined ? await joined.Add(request.Body) : "alone";
            return request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(answer));
        }
    }

    /// <summary>Answers each request with how many came, and with what they held.</summary>
    private sealed class Joined : IGatheredWork
    {
        private readonly TaskCompletionSource<string> _done = new();
        private readonly List<ReadOnlyMemory<byte>> _bodies = [];

        public Task<string> Add(ReadOnlyMemory<byte> body)
        {
            _bodies.Add(body);
            return _done.Task;
        }

        public void Finish() =>
            _done.SetResult($"{_bodies.Count}: {string.Concat(_bodies.Select(static body => Encoding.UTF8.GetString(body.Span)))}");
    }
}
