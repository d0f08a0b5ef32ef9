using System.Text;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Input;
using RocketAspire.Tool.Moving;

namespace RocketAspire.Tool.Tests;

/// <summary>The spellings, encodings and limits of topics files and imports.</summary>
public sealed class InputFileTests
{
    private static readonly Encoding Gbk = CodePagesEncodingProvider.Instance.GetEncoding("gbk")!;

    [Theory]
    [InlineData("yes", true)]
    [InlineData("Off", false)]
    public void A_switch_may_have_the_words_of_older_YAML(string word, bool isOrdered) =>
        Assert.Equal(isOrdered, ReadTopics($"groups: [{{name: g, ordered: {word}}}]").Groups![0].IsOrdered);

    [Fact]
    public void Only_the_comments_of_a_topics_file_may_be_in_GBK()
    {
        Assert.Equal("Orders", ReadTopics("# 订单\ntopics:\n  - name: Orders # 订单").Topics![0].Name);
        Assert.Equal($"topics.yml:3: {WrittenText.NotUtf8}", RefusalOf("# 订单\naccounts:\n  - name: 目录"));
    }

    [Fact]
    public void A_topics_file_past_a_limit_is_refused()
    {
        Assert.Contains("larger than 16 MiB", RefusalOf(new string('#', (16 << 20) + 1)), StringComparison.Ordinal);
        var values = string.Concat(Enumerable.Repeat("- a\n", 1_000_000));
        Assert.Contains("more than 1000000 keys and values", RefusalOf("x-a:\n" + values), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"body\":\"a\"}\n{\"body\":\"", 'x', "message 2 of the input is wrong: a message may take at most 32 MiB")]
    [InlineData("", '\n', "a message may take at most 32 MiB")]
    [InlineData("m", 'x', "a message may take at most 32 MiB")]
    [InlineData("m", ',', "a row may have at most 1000 cells")]
    public async Task An_import_refuses_a_message_past_its_limit(string start, char filler, string expected)
    {
        var refusal = await Assert.ThrowsAsync<FormatException>(() => CountAsync(start + new string(filler, 33 << 20)));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_limit_of_an_import_holds_for_each_message_alone()
    {
        var line = $"{{\"body\":\"{new string('x', 12 << 20)}\"}}\n";
        Assert.Equal(3, await CountAsync(line + line + line));
    }

    private static DeclarationSet ReadTopics(string text) => TopicsFile.Read(new MemoryStream(Gbk.GetBytes(text)), "topics.yml");

    private static string RefusalOf(string text) => Assert.Throws<RocketMQSettingException>(() => ReadTopics(text)).Message;

    private static async Task<int> CountAsync(string text)
    {
        return await new ImportInput(0, null).ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(text)), Ct).CountAsync(Ct);
    }
}
