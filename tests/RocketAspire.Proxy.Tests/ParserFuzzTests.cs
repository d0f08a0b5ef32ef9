using System.Buffers;
using System.Buffers.Text;
using System.IO.Pipelines;
using System.Net;
using Google.Protobuf;
using RocketAspire.Client;
using RocketAspire.Client.Popping;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.Listening;
using RocketAspire.Proxy.Messages;
using RocketAspire.TestSupport;
using static System.Text.Encoding;

namespace RocketAspire.Proxy.Tests;

/// <summary>The proxy's own parsers answer mutated input with a value or with null; none of them throws.</summary>
public sealed class ParserFuzzTests
{
    private const string Receipt = "0 1700000000000 30000 1 2 broker-a 3 17";

    private static readonly byte[] Several = [0x83, 0x3F, 0xE1, 0x1F, 0x41, 11, .. "a:81,b:8081"u8, 0x10, 1, (byte)'x', 0x81, 0x1F];
    private static readonly byte[] Named = [0x00, 10, .. ":authority"u8, 4, .. "a:81"u8];

    [Fact]
    public Task The_authority_of_mutated_headers_lies_inside_them() =>
        new Fuzz(20_000, [0, .. Several], [0, .. Named], [0x28, 0, 0, 0, 0, 0, 0, .. Several]).RunAsync(static bytes =>
        {
            if (bytes is [var flags, .. var payload] && AuthorityField.Find(payload, flags) is { } value) _ = payload.AsSpan(value);
        });

    [Fact]
    public Task Mutated_frames_pass_the_authority_reader_completely_however_they_are_cut()
    {
        byte[] start = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(4, [])];
        byte[][] samples = [[.. start, .. Frame(1, Several), .. Frame(0, [1, 2]), .. Frame(1, Several)], [.. start, .. Frame(1, Named)]];
        return new Fuzz(2000, samples) { BytesPerByte = 256 }.RunAsync(static bytes =>
        {
            var whole = Pass(bytes, int.MaxValue);
            Assert.Equal(bytes.Length, whole.Length);
            Assert.True(whole.AsSpan().SequenceEqual(Pass(bytes, 1 + (bytes.Length % 13) + (bytes.Length / 100))));
        });

        static byte[] Frame(byte type, byte[] payload) => [0, 0, (byte)payload.Length, type, 4, 0, 0, 0, 1, .. payload];
    }

    [Fact]
    public Task A_mutated_signature_is_read_or_has_a_problem()
    {
        var sample = "MQv2-HMAC-SHA1 Credential=key/region/service, SignedHeaders=x-mq-date-time, Signature=0A1b2C3d"u8.ToArray();
        return new Fuzz(10_000, sample) { Words = [" ", ",", "=", "/", "Signature=", "é"] }.RunAsync(static bytes =>
            Assert.Equal(CallSignature.Parse(UTF8.GetString(bytes), "20260101T000000Z", out var problem) is null, problem is not null));
    }

    [Fact]
    public Task A_mutated_receipt_handle_is_none_or_can_be_written_and_read_again() =>
        new Fuzz(10_000, UTF8.GetBytes(Receipt), UTF8.GetBytes(Receipt + " 4096 anna")) { Words = [" ", "-", "+"] }.RunAsync(static bytes =>
        {
            if (ReceiptHandle.Parse(UTF8.GetString(bytes)) is not { } handle) return;
            handle.IsExpired(TimeProvider.System);
            Assert.Equal(handle, ReceiptHandle.Parse(handle.ToString()));
        });

    [Fact]
    public Task A_mutated_transaction_id_is_read_or_is_none()
    {
        var text = "t1 broker-a 17 4096 ID"u8.ToArray();
        return new Fuzz(10_000, text, Base64Url.EncodeToUtf8(text)) { Words = [" ", "=", "==", "%", "\n", "+"] }.RunAsync(static bytes =>
        {
            TransactionHandle.Parse(UTF8.GetString(bytes));
            TransactionHandle.Parse(Base64Url.EncodeToString(bytes));
        });
    }

    [Fact]
    public Task Mutated_messages_of_a_broker_can_be_given_to_a_client()
    {
        byte[] zlib = [0x78, 0x9C, 0x4B, 0x4C, 0x84, 0x01, 0x00, 0x14, 0xE1, 0x03, 0xCB];
        var properties = $"KEYS=a b;POP_CK={Receipt};TIMER_DELAY_SEC=5;_SYS_MSG_PRIORITY_=2;__LITE_TOPIC=anna;INNER_MULTI_QUEUE_OFFSET=4";
        var fuzz = new Fuzz(3000, Encode(properties, 0, [1]), Encode("TRAN_MSG=true;TIMER_DELIVER_MS=17", MessageSysFlag.Compressed, zlib))
        {
            // A compressed body grows up to 1,032 times.
            BytesPerByte = 8192,
            Words = ["\u0001", "\u0002", " "],
            Seal = static bytes =>
            {
                if (MessageRecordView.Read(bytes, bytes.Length, out _, out var view) == RecordStatus.Ok)
                    System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(8), MessageRecordView.CrcOf(view.Body));
                return bytes;
            },
        };
        return fuzz.RunAsync(static bytes => HandOver(bytes, "0 0 0"));
    }

    [Fact]
    public void A_compressed_body_that_asks_for_a_dictionary_is_handed_over() =>
        HandOver(Encode("TAGS=a", MessageSysFlag.Compressed, [0x78, 0x20, 1, 2, 3, 4, 5, 6]), "0 0 0");

    [Fact]
    public Task Mutated_offsets_and_counts_of_a_pop_are_passed_over()
    {
        var body = Encode("INNER_MULTI_QUEUE_OFFSET=4", 0, [1]);
        return new Fuzz(2000, "0 0 17;1 0 3;0 qo0%0 2"u8.ToArray(), "2;0"u8.ToArray()) { Words = [" ", ";", "%", "-"], BytesPerByte = 256 }
            .RunAsync(bytes => HandOver(body, UTF8.GetString(bytes)));
    }

    private static void HandOver(byte[] body, string info)
    {
        var answer = RemotingCommand.CreateRequest(RequestCode.PopMessage).CreateResponse(ResponseCode.Success, body: body);
        new PopMessageResponseHeader { PopTime = 1, InvisibleTime = 1, StartOffsetInfo = info, OrderCountInfo = info }
            .AddTo(answer.ExtFields);
        foreach (var message in PopAnswer.Read(answer, "b", isOrder: true, out _)!.Concat(PopAnswer.ReadLite(answer, "b", out _)!))
            MessageToClient.Create("orders", message.Record, message.Handle.ToString(), 1, TimeProvider.System).ToByteArray();
    }

    private static byte[] Encode(string properties, int sysFlag, byte[] body)
    {
        var host = new IPEndPoint(IPAddress.Loopback, 1);
        var encoded = UTF8.GetBytes(properties.Replace('=', '\u0001').Replace(';', '\u0002'));
        var record = new MessageRecord
        {
            Topic = "orders",
            SysFlag = sysFlag,
            BornHost = host,
            StoreHost = host,
            Body = body,
            Properties = encoded,
        };
        return MessageRecordCodec.EncodeAll(record);
    }

    /// <summary>What Kestrel gets when the bytes arrive in pieces of this length.</summary>
    private static byte[] Pass(byte[] bytes, int piece)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 0, resumeWriterThreshold: 0, minimumSegmentSize: 16));
        var reader = new AuthorityReader(pipe.Reader);
        var passed = new List<byte>();
        foreach (var chunk in bytes.Chunk(piece))
        {
            pipe.Writer.Write(chunk);
            Assert.True(pipe.Writer.FlushAsync().AsTask().IsCompleted);
            Take();
        }

        pipe.Writer.Complete();
        Take();
        reader.Complete();
        return [.. passed];

        void Take()
        {
            if (!reader.TryRead(out var result)) return;
            passed.AddRange(result.Buffer.ToArray());
            reader.AdvanceTo(result.Buffer.End);
        }
    }
}
