using System.Text;
using RocketAspire.Broker.AclV1;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Input;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.AclV1;

/// <summary>
/// Files of accounts as editors and input methods save them give the accounts of the clean file, or one line that says why not.
/// </summary>
public sealed class AclTextTests
{
    private const string Clean = """
        globalWhiteRemoteAddresses:
          - 10.0.0.*
        accounts:
          - accessKey: RocketMQ
            secretKey: "12345678 # x"
            admin: false
            defaultTopicPerm: DENY
            topicPerms:
              - topicA=DENY
              - topicB=PUB|SUB
          - accessKey: 订单服务专用账号
            secretKey: 87654321
            admin: true
        """;

    static AclTextTests() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void An_encoding_changes_nothing(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        AssertClean([.. encoding.GetPreamble(), .. encoding.GetBytes(Clean)]);
    }

    [Theory]
    [InlineData("\n", "\r\n")]
    [InlineData("\n", " \n")]
    [InlineData("\n", "\u00a0\n")]
    [InlineData("  ", "\t")]
    [InlineData("  ", "\u3000")]
    [InlineData("  ", "\u00a0\u00a0")]
    [InlineData(": RocketMQ", ":RocketMQ")]
    [InlineData(": RocketMQ", "：RocketMQ")]
    [InlineData("accessKey", "AccessKey")]
    [InlineData("admin: true", "admin: True")]
    [InlineData("\"12345678 # x\"", "“12345678 # x”")]
    [InlineData("- accessKey", "-accessKey")]
    [InlineData("topicA=DENY", "topicA＝DENY")]
    public void What_editors_and_hands_do_changes_nothing(string clean, string written) =>
        AssertClean(Encoding.UTF8.GetBytes(Clean.Replace(clean, written, StringComparison.Ordinal)));

    [Theory]
    [InlineData("accounts: \n    # ours\n  -  accessKey:  RocketMQ # x\n", 0)]
    [InlineData("accounts:\n  - accessKey:RocketMQ\n", 2)]
    [InlineData("accounts:\n\t- accessKey: RocketMQ\n", 2)]
    [InlineData("accounts：\n", 1)]
    public void The_first_line_that_Apaches_broker_can_not_read_is_told(string text, int expected)
    {
        AclV1Text.Read(Encoding.UTF8.GetBytes(text), out var changed);
        Assert.Equal(expected, changed);
    }

    [Theory]
    [InlineData("订单服务")]
    [InlineData("\"a # 订单\"")]
    public void An_account_that_is_no_UTF8_is_refused_with_its_line(string name)
    {
        var content = Encoding.GetEncoding("gbk").GetBytes($"accounts: # 账号\n  - accessKey: {name}\n    secretKey: 12345678\n");
        Assert.Equal($"line 2: {WrittenText.NotUtf8}", Assert.Throws<AclV1Exception>(() => AclV1Text.Read(content, out _)).Message);
    }

    [Theory]
    [InlineData("accessKey: tools\nsecretKey: 12345678")]
    [InlineData("\ufeffaccessKey: tools\r\nsecretKey: 12345678\r\n")]
    [InlineData("accessKey：tools\nsecretKey： 12345678 ")]
    [InlineData("AccessKey=tools\nSecretKey=12345678")]
    [InlineData("accessKey: “tools”\nsecretKey: '12345678' # ours")]
    [InlineData("\"accessKey\": \"tools\"\n\"secretKey\": \"12345678\"")]
    public void The_tools_account_is_read_as_it_was_meant(string text)
    {
        foreach (var encoding in (Encoding[])[new UTF8Encoding(true), Encoding.Unicode])
        {
            Assert.Equal(
                new AclCredentials("tools", "12345678"),
                ToolsFile.Read([.. encoding.GetPreamble(), .. encoding.GetBytes(text)], out var problem));
            Assert.Null(problem);
        }
    }

    [Theory]
    [InlineData("# nobody yet", null)]
    [InlineData("accessKey: tools", "secretKey is missing; write the two lines accessKey: NAME and secretKey: SECRET")]
    [InlineData("secretKey: 12345678", "accessKey is missing; write the two lines accessKey: NAME and secretKey: SECRET")]
    public void Half_an_account_of_the_tools_is_told(string text, string? said)
    {
        Assert.Null(ToolsFile.Read(Encoding.UTF8.GetBytes(text), out var problem));
        Assert.Equal(said, problem);
    }

    private static void AssertClean(byte[] content)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["clean.yml"], Clean);
        File.WriteAllBytes(folder["written.yml"], content);
        Assert.Equal(Describe(folder["clean.yml"]), Describe(folder["written.yml"]));

        static string Describe(string path)
        {
            var text = AclV1Text.Read(File.ReadAllBytes(path), out _);
            Assert.NotNull(AclV1File.Read(path));
            var yaml = new YamlDotNet.RepresentationModel.YamlStream();
            yaml.Load(new StringReader(text));
            return AclV1Yaml.Write((YamlDotNet.RepresentationModel.YamlMappingNode)yaml.Documents[0].RootNode)
                .Replace("True", "true", StringComparison.Ordinal);
        }
    }
}
