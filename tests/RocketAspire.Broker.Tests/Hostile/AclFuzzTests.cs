using System.Net;
using System.Text;
using RocketAspire.Broker.AclV1;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Hostile;

/// <summary>A running broker reads <c>plain_acl.yml</c> again after each change, and must outlive any content.</summary>
public sealed class AclFuzzTests
{
    private const string Rules = """
        globalWhiteRemoteAddresses:
          - 10.10.103.*
          - "2::ac5:78:1-200:*"
        accounts:
          - accessKey: RocketMQ # first
            secretKey: '12345678'
            whiteRemoteAddress: 192.168.0.{1,2}
            admin: false
            topicPerms: &shared
              - topicA=DENY
              - topicB=PUB|SUB
          - {accessKey: rocketmq2, secretKey: "1234\t5678", admin: true, groupPerms: *shared}
        dataVersion:
          - counter: 3
            timestamp: 1700000000000
        """;

    private static readonly string[] Yaml =
    [
        "\n", "\n  ", "- ", ": ", "? ", "[", "]", "{", "}", ",", "&a ", "*a", "*shared",
        "!!", "!x ", "!<", "|", ">-", "\"", "'", "\\", "\\U",
        "\\ud800", "%", "%TAG ", "%YAML ", "\n---\n", "\n...\n", "<<: ", "#", "\t", "\0", "\u0085", "\u2028", "\uFEFF", "：", "“", "😀",
    ];

    public static TheoryData<string> Kinds => ["deep lists", "deep blocks", "aliases in a key", "aliases of accounts", "a cycle"];

    [Fact]
    public Task Mutated_rules_are_refused_or_can_be_written_and_read_again()
    {
        byte[][] samples = [Encoding.UTF8.GetBytes(Rules), Encoding.UTF8.GetBytes("accounts: []\nother: |\n  text\n")];
        return new Fuzz(1500, samples) { Error = typeof(AclV1Exception), Words = Yaml, BytesPerByte = 4096 }.RunAsync(static bytes =>
        {
            if (AclV1Tree.Parse(bytes, out _) is not { } root) return;
            AclV1File.From("plain_acl.yml", root);
            AclV1Tree.Parse(Encoding.UTF8.GetBytes(AclV1Yaml.Write(root)), out _);
        });
    }

    [Fact]
    public Task A_mutated_white_address_is_refused_or_can_be_matched()
    {
        string[] samples = ["10.1-9.*.*", "10.0.0.1,::1", "192.168.0.{1,2}", "2::ac5:78:1-200:*", "5::7:6:{1,2}", "0:0:0:0:0:0:0:*"];
        var fuzz = new Fuzz(3000, [.. samples.Select(Encoding.UTF8.GetBytes)])
        {
            Error = typeof(AclV1Exception),
            Words = [".", ":", "::", "0:", "*", "-", "{", "}", ",", "%", " "],
            BytesPerByte = 256,
        };
        return fuzz.RunAsync(static bytes =>
        {
            var rule = AddressRule.Parse(Encoding.UTF8.GetString(bytes));
            rule.Matches(IPAddress.Loopback);
            rule.Matches(IPAddress.IPv6Any);
        });
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_small_file_that_would_take_all_stack_or_time_is_refused(string kind)
    {
        var doubling = Enumerable.Range(1, 60).Select(static i => $"a{i}: &a{i} [*a{i - 1}, *a{i - 1}]\n");
        var text = kind switch
        {
            "deep lists" => "accounts: " + new string('[', 500_000),
            "deep blocks" => "accounts:\n" + Repeat("- ", 500_000),
            "aliases in a key" => $"a0: &a0 x\n{string.Concat(doubling)}*a60 : x",
            "aliases of accounts" =>
                $"a: &a {{accessKey: 1234567, secretKey: 1234567, topicPerms: [{Repeat("t=PUB,", 5000)}]}}\n"
                + $"accounts: [{Repeat("*a,", 5000)}]",
            _ => "accounts: &a [*a]",
        };

        Assert.Throws<AclV1Exception>(() => AclV1Tree.Parse(Encoding.UTF8.GetBytes(text), out _));

        static string Repeat(string piece, int count) => string.Concat(Enumerable.Repeat(piece, count));
    }
}
