using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Proxy.Listening;

namespace RocketAspire.Proxy.Tests;

/// <summary>Clients whose gRPC names all proxies as a call's host.</summary>
public sealed class SeveralProxiesTests(SharedCluster shared)
{
    private const string Several = "127.0.0.1:8081,127.0.0.1:8082";
    private const byte Headers = 1;
    private const byte Reset = 3;
    private static readonly byte[] Preface = Encoding.ASCII.GetBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

    [Fact]
    public async Task A_call_to_several_hosts_is_answered()
    {
        using var client = new TcpClient();
        await client.ConnectAsync(shared.Cluster.Proxy.Endpoint, Ct);
        var stream = client.GetStream();
        // SETTINGS, a call's headers, and its empty message as the end.
        await stream.WriteAsync(
            (byte[])[.. Preface, .. Frame(4, 0, 0, []), .. Frame(Headers, 4, 1, Call(Several)), .. Frame(0, 1, 1, [0, 0, 0, 0, 0])],
            Ct
        );
        var header = new byte[9];
        byte type;
        do
        {
            await stream.ReadExactlyAsync(header, Ct);
            type = header[3];
            await stream.ReadExactlyAsync(new byte[(header[0] << 16) | (header[1] << 8) | header[2]], Ct);
        }
        while (type is not (Headers or Reset));
        Assert.Equal(Headers, type);
    }

    [Theory]
    [InlineData(Several, "127.0.0.1-8081-127.0.0.1-8082")]
    [InlineData("127.0.0.1:8081", "127.0.0.1:8081")]
    public async Task The_host_is_made_one_wherever_the_bytes_are_split(string host, string seen)
    {
        var sent = Connection(host);
        var expected = Connection(seen);
        for (var split = 1; split < sent.Length; split++)
        {
            var pipe = new Pipe();
            var reader = new AuthorityReader(pipe.Reader);
            await pipe.Writer.WriteAsync(sent.AsMemory(0, split), Ct);
            var got = new List<byte>();
            while (reader.TryRead(out var first)) Take(reader, first, got);
            await pipe.Writer.WriteAsync(sent.AsMemory(split), Ct);
            await pipe.Writer.CompleteAsync();
            while (true)
            {
                var next = await reader.ReadAsync(Ct);
                if (next is { IsCompleted: true, Buffer.IsEmpty: true }) break;
                Take(reader, next, got);
            }

            Assert.Equal(expected, got);
        }
    }

    private static void Take(AuthorityReader reader, ReadResult result, List<byte> got)
    {
        // Not all at once, as a slow reader.
        var part = result.Buffer.Slice(0, Math.Min(result.Buffer.Length, 40));
        got.AddRange(part.ToArray());
        reader.AdvanceTo(part.End);
    }

    /// <summary>Two calls that name the host and, between them, one that refers to the first's.</summary>
    private static byte[] Connection(string host) =>
        [
            .. Preface,
            .. Frame(4, 0, 0, []),
            .. Frame(Headers, 4, 1, Call(host)),
            .. Frame(0, 1, 1, Encoding.ASCII.GetBytes(Several)),
            .. Frame(Headers, 5, 3, [0x83, 0xBE]),
            .. Frame(Headers, 5, 5, Call(host)),
        ];

    private static byte[] Frame(byte type, byte flags, byte stream, byte[] payload) =>
        [0, (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, 0, stream, .. payload];

    /// <summary>POST, http, then literal fields.</summary>
    private static byte[] Call(string host) =>
        [
            0x83,
            0x86,
            .. Field(":path", "/apache.rocketmq.v2.MessagingService/QueryRoute"),
            .. Field(":authority", host),
            .. Field("content-type", "application/grpc"),
            .. Field("te", "trailers"),
        ];

    private static byte[] Field(string name, string value) =>
        [0x40, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];
}
