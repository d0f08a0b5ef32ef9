using System.Text;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Tool.Moving;

namespace RocketAspire.Tool.Tests.Laws;

/// <summary>Each input gives a result or one line about a mistake. A stack overflow would end the process of these tests.</summary>
public sealed class ReaderFuzzTests
{
    private const string Topics = """
        %YAML 1.2
        ---
        x-small: &small {queues: 2, kind: fifo}
        x-large: &large
          <<: *small
          queues: 16
          permission: !!str r
        topics:
          - <<: [*large, *small]
            name: &name "Or\x64ers" # a comment
          - {name: Chat, <<: *small, kind: ~, brokers: [broker-a]}
        groups:
          - ? name
            : >-
              parcels
            subscriptions: [{topic: *name, tags: 'a||b'}]
        accounts:
          - name: shop
            permissions: [{resource: "Topic:*", actions: [Pub]}]
        ...
        """;

    private static readonly string[] Pieces =
    [
        "&a ", "*a", "*small", "&small ", "<<: ", "<<: *a\n", "? ", ": ", "- ", "[", "]", "{", "}", ",", "\"", "'", "|", ">", "!!binary ",
            "!x ", "~", "\t",
        "\n", "\n  ", "\r", "---\n", "%TAG ! x\n", "\\", "\\u", "\\ud800", "\\UFFFFFFFF", "\0", "\uFEFF", "99999999999999999999", "-1",
            "null", "#",
    ];

    internal int Rounds { get; init; } = 60;

    [Fact]
    public void Merges_and_extension_keys_work_as_in_Compose()
    {
        var file = Read(Encoding.UTF8.GetBytes(Topics));
        Assert.Equal(
            ["Orders 16 Fifo 4", "Chat 2  "], file.Topics!.Select(static one => $"{one.Name} {one.Queues} {one.Kind} {one.Permission}"));
        Assert.Equal(("Orders", "a||b"), file.Groups![0].Subscriptions[0]);
    }

    [Fact]
    public void Cycles_chains_and_doublings_of_anchors_end()
    {
        var chain = string.Concat(Enumerable.Range(1, 20_000).Select(static i => $"x-{i}: &a{i} {{<<: [*a{i - 1}, *a{i - 1}]}}\n"));
        Assert.Equal("T", Read(Encoding.UTF8.GetBytes($"x-0: &a0 {{name: T}}\n{chain}topics: [*a20000]")).Topics![0].Name);
        Assert.Equal("T", Read("topics: [&a {name: T, <<: *a}]"u8.ToArray()).Topics![0].Name);
        foreach (var text in (string[])["&a {*a : 1}", "x-a: &a [*a]\n? *a\n: 1", "? &a [*a]\n: 1", "topics: &a [*a]", new('[', 100_000)])
            Assert.Throws<RocketMQSettingException>(() => Read(Encoding.UTF8.GetBytes(text)));
    }

    [Theory]
    [InlineData(1)]
    public void No_topics_file_ends_the_process(int seed) => Assert.All(Mutations(seed, Topics), static bytes =>
    {
        var failure = Record.Exception(() => Read(bytes));
        Assert.True(failure is null or RocketMQSettingException, $"{failure}\n{Encoding.UTF8.GetString(bytes)}");
    });

    [Theory]
    [InlineData(1)]
    public async Task No_message_file_ends_the_process(int seed)
    {
        const string Line = """
            {"messageId":"A","broker":"b","queueId":1,"flag":2,"keys":["k"],"properties":{"a":"b"},"bodyEncoding":"base64","body":"AAE="}
            """;
        const string Csv = "messageId,queueId,properties,bodyBytes,bodyEncoding,body,flag\r\n"
            + "\"A\",\"1\",\"{\"\"a\"\":\"\"b\"\"}\",\"2\",\"utf-8\",\"'=1\",\"3\"\r\n";
        foreach (var bytes in ((string[])[$"{Line}\n{Line}", $"[{Line},{Line}]", Csv]).SelectMany(text => Mutations(seed, text)))
        {
            var failure = await Record.ExceptionAsync(
                () => new ImportInput(0, null).ReadAsync(new MemoryStream(bytes), Ct).CountAsync(Ct).AsTask());
            Assert.True(failure is null or FormatException, $"{failure}\n{Encoding.UTF8.GetString(bytes)}");
        }
    }

    private static DeclarationSet Read(byte[] bytes) => TopicsFile.Read(new MemoryStream(bytes), "topics.yml");

    private IEnumerable<byte[]> Mutations(int seed, string text)
    {
        var random = new Random(seed);
        for (var i = 0; i < Rounds; i++)
        {
            var changed = text;
            for (var edits = random.Next(1, 4); edits > 0; edits--)
            {
                var at = random.Next(changed.Length);
                changed = changed[..at] + Pieces[random.Next(Pieces.Length)] + changed[Math.Min(changed.Length, at + random.Next(4))..];
            }

            byte[] bytes = i % 10 == 0 ? [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(changed)] : Encoding.UTF8.GetBytes(changed);
            if (i % 4 == 0) bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            yield return i % 7 == 0 ? bytes[..random.Next(bytes.Length)] : bytes;
        }
    }
}
