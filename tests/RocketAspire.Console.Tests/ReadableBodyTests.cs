using System.IO.Compression;
using System.Net;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Console.Messages;

namespace RocketAspire.Console.Tests;

public sealed class ReadableBodyTests
{
    private const string Json = """{"order":7,"note":"火箭"}""";
    private const int Max = 1000;

    [Fact]
    public void Only_UTF8_is_text_until_the_user_chooses_an_encoding()
    {
        Assert.Equal((Json, ""), Read(Encoding.UTF8.GetBytes(Json)));
        var host = new IPEndPoint(IPAddress.Loopback, 1);
        foreach (var name in DecodedMessage.Encodings)
        {
            var text = name == "Windows-1252" ? "Café très élégant" : Json;
            var encoding = CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
            var record = new MessageRecord { Topic = "Orders", BornHost = host, StoreHost = host, Body = Gzip(encoding.GetBytes(text)) };
            Assert.Null(new DecodedMessage(record).Readable.Text);
            Assert.Equal(text, new DecodedMessage(record, name).Text);
        }
    }

    [Fact]
    public void Compressed_and_Base64_bodies_are_unwrapped()
    {
        Assert.Equal((Json, "gzip"), Read(Gzip(Encoding.UTF8.GetBytes(Json))));
        Assert.Equal((Json, "Base64, gzip"), Read(Encoding.ASCII.GetBytes(Convert.ToBase64String(Gzip(Encoding.UTF8.GetBytes(Json))))));
        Assert.Equal((Json, "Base64"), Read(Encoding.ASCII.GetBytes(Convert.ToBase64String(Encoding.UTF8.GetBytes(Json)))));
    }

    [Fact]
    public void Bytes_that_are_no_text_stay_bytes()
    {
        Assert.Equal((null, ""), Read([8, 150, 1, 18, 4, 0, 255, 254]));
        // It begins like a gzip file and is none.
        Assert.Equal((null, ""), Read([0x1f, 0x8b, 0x08, 1, 2, 3]));
    }

    [Theory]
    [InlineData("orderorderorder1")]
    [InlineData("12345678901234567890")]
    [InlineData("9f86d081884c7d659a2feaa0c55ad015")]
    [InlineData("x^2 + y^2")]
    public void Words_that_could_be_Base64_or_compressed_stay_as_they_are(string text) =>
        Assert.Equal((text, ""), Read(Encoding.ASCII.GetBytes(text)));

    [Fact]
    public void A_long_body_is_cut_even_in_the_middle_of_a_character()
    {
        var body = Encoding.UTF8.GetBytes(new string('火', Max));

        Assert.Equal(new string('火', Max / 3), ReadableBody.Read(body, Max).Text);
        Assert.Equal(new string('火', Max / 3), ReadableBody.Read(Gzip(body), Max).Text);
    }

    [Theory]
    [InlineData(600, false)]
    [InlineData(Max + 1, true)]
    [InlineData(300 * Max, true)]
    public void A_cut_is_known_through_all_layers(int length, bool isCut)
    {
        var text = Encoding.ASCII.GetBytes(new string('-', length));
        byte[][] bodies = [text, Gzip(text), Base64(text), Base64(Gzip(text)), Gzip(Base64(text))];

        Assert.All(bodies, body => Assert.Equal(isCut, ReadableBody.Read(body, Max).IsCut));

        static byte[] Base64(byte[] bytes) => Encoding.ASCII.GetBytes(Convert.ToBase64String(bytes));
    }

    private static (string? Text, string Layers) Read(byte[] body)
    {
        var read = ReadableBody.Read(body, Max);
        return (read.Text, string.Join(", ", read.Layers));
    }

    private static byte[] Gzip(byte[] bytes)
    {
        using var packed = new MemoryStream();
        using (var stream = new GZipStream(packed, CompressionLevel.Optimal)) stream.Write(bytes);
        return packed.ToArray();
    }
}
