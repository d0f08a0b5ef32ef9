using System.Text;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Protocol.Tests.Config;

/// <summary>A file as editors, spreadsheets and input methods save it reads as the clean one, or says what is wrong.</summary>
public sealed class SettingsFileTests
{
    private const string Clean =
        "brokerRole=SLAVE\nbrokerId=1\nbrokerName=broker-a\n"
        + "namesrvAddr=10.0.0.1:9876;10.0.0.2:9876\nstorePathRootDir=/data/store\nslaveReadEnable=true\n";

    static SettingsFileTests() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_byte_order_mark_changes_nothing(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        AssertClean([.. encoding.GetPreamble(), .. encoding.GetBytes(Clean)]);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void UTF16_without_a_mark_is_refused(string name) => Assert.EndsWith(
        "save it as UTF-8",
        SettingsFile.Read(Encoding.GetEncoding(name).GetBytes(Clean), SettingsCatalogue.Broker).Failure?.Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("\n", "\r\n")]
    [InlineData("\n", "\r")]
    [InlineData("\n", "\n\n")]
    [InlineData("\n", "\u2028")]
    [InlineData("\n", " \n")]
    [InlineData("\n", "\t\n")]
    [InlineData("\n", "\u00a0\n")]
    [InlineData("\n", "\u3000\n")]
    [InlineData("\n", "\u200b\n")]
    [InlineData("\n", "\n  ")]
    [InlineData("\n", "\n\u3000")]
    [InlineData("\n", "\n\ufeff")]
    [InlineData("=", " = ")]
    [InlineData("=", ":")]
    [InlineData("=", ": ")]
    [InlineData("=", "\t")]
    [InlineData("=", "＝")]
    [InlineData("=", "：")]
    [InlineData("=", " == ")]
    [InlineData("=", "\u00a0=\u00a0")]
    [InlineData("=", ",")]
    [InlineData("brokerRole", "brokerrole")]
    [InlineData("brokerRole", "BROKERROLE")]
    [InlineData("brokerRole", "\"brokerRole\"")]
    [InlineData("brokerRole", "export brokerRole")]
    [InlineData("brokerRole", "ｂrokerRole")]
    [InlineData("SLAVE", "slave")]
    [InlineData("SLAVE", "Slave")]
    [InlineData("SLAVE", "\"SLAVE\"")]
    [InlineData("SLAVE", "“SLAVE”")]
    [InlineData("SLAVE", "'SLAVE'")]
    [InlineData("SLAVE", "SLAVE;")]
    [InlineData("SLAVE", "SLAVE；")]
    [InlineData("SLAVE", "SLAVE # not a master")]
    [InlineData("SLAVE", "SLAVE   // not a master")]
    [InlineData("brokerId=1", "brokerId=１")]
    [InlineData("brokerId=1", "brokerId=1#one")]
    [InlineData("brokerId=1", "brokerId=1 # one")]
    [InlineData("brokerId=1", "\"brokerId=1\"")]
    [InlineData("brokerId=1", "\"brokerId\",\"1\"")]
    [InlineData("broker-a", "'broker-a'")]
    [InlineData("broker-a", "broker-a # the first")]
    [InlineData("broker-a", "broker–a")]
    [InlineData(":9876;", "：9876；")]
    [InlineData(":9876;", ":9876 ; ")]
    [InlineData(":9876;", ":9876;\\\n    ")]
    [InlineData(":9876;", ":9876;\\ \n    ")]
    [InlineData("/data/store", "\"/data/store\"")]
    [InlineData("/data/store", "/data/store\\")]
    [InlineData("/data/store", "/data/store;")]
    public void What_editors_and_hands_do_changes_nothing(string clean, string written) =>
        AssertClean(Encoding.UTF8.GetBytes(Clean.Replace(clean, written, StringComparison.Ordinal)));

    [Theory]
    [InlineData(
        "storePathRootDir=/data/store ",
        "warning storePathRootDir: has a blank after its value; Apache's broker up to 4.9 takes it as a part of it")]
    [InlineData("fileReservedTime=168 ", "error fileReservedTime: has a blank after its value; Apache's broker then keeps its default 72")]
    [InlineData("slaveReadEnable=true ", "error slaveReadEnable: has a blank after its value; Apache's broker then reads false")]
    [InlineData(
        "brokerRole=slave",
        "error brokerRole: is read as brokerRole=SLAVE; Apache's broker then keeps its default ASYNC_MASTER; write brokerRole=SLAVE")]
    [InlineData(
        "listenport=10915",
        "error listenPort: is read as listenPort=10915; Apache's broker ignores the line as it is spelt; write listenPort=10915")]
    [InlineData(
        @"storePathRootDir=D:\rocketmq\store",
        @"warning storePathRootDir: is read as storePathRootDir=D:\rocketmq\store; Apache's broker reads 'D:<CR>ocketmqstore'; write "
            + "storePathRootDir=D:/rocketmq/store")]
    [InlineData(
        "storePathRootDir=D:\\rocketmq\\\nlistenPort=10915",
        @"error storePathRootDir: ends in a backslash; Apache's broker takes the next line as a part of it; write "
            + "storePathRootDir=D:/rocketmq/")]
    [InlineData(
        "storePathRootDir=/data/订单",
        @"warning storePathRootDir: Apache's broker reads these characters as others; for it write storePathRootDir=/data/\u8BA2\u5355")]
    [InlineData(
        "storePathRootDir=/data/store # main",
        "warning storePathRootDir: the # and what follows it belong to the path; a comment needs a line of its own")]
    [InlineData(
        "tls.server.keyPassword=a#b",
        "warning tls.server.keyPassword: the # and what follows it belong to the value; a comment needs a line of its own")]
    [InlineData(
        "tls.server.keyPassword=\"ab\"",
        "warning tls.server.keyPassword: the quotes belong to the value; leave them out if they are not meant")]
    [InlineData(
        @"tls.server.keyPassword=a\b", @"warning tls.server.keyPassword: a single \ is left out; write \\ for one that belongs to it")]
    public void What_Apaches_nodes_read_otherwise_is_said(string text, string remark)
    {
        var file = Read(text);
        Assert.Null(file.Failure);
        var said = Assert.Single(file.Remarks);
        Assert.Equal((1, remark), (said.Line, $"{(said.Severity == ConfSeverity.Error ? "error" : "warning")} {said.Key}: {said.Message}"));
    }

    [Theory]
    [InlineData(@"storePathRootDir=D:\rocketmq\store", @"D:\rocketmq\store")]
    [InlineData(@"storePathRootDir=D:\\rocketmq\\store", @"D:\rocketmq\store")]
    [InlineData(@"storePathRootDir=D\:\\rocketmq\\store", @"D:\rocketmq\store")]
    [InlineData(@"storePathRootDir=D:\users\new", @"D:\users\new")]
    [InlineData(@"storePathRootDir=\\server\share", @"\\server\share")]
    [InlineData(@"storePathRootDir=\\\\server\\share", @"\\server\share")]
    [InlineData("storePathRootDir=/data/订单", "/data/订单")]
    [InlineData(@"storePathRootDir=/data/\u8ba2\u5355", "/data/订单")]
    [InlineData("storePathRootDir=/data/store # main", "/data/store # main")]
    public void A_path_is_taken_as_it_is_typed(string text, string path) => Assert.Equal(path, Read(text).Pairs.Get("storePathRootDir"));

    [Theory]
    [InlineData("a#b")]
    [InlineData("\"ab\"")]
    [InlineData("=ab=")]
    [InlineData("a b")]
    [InlineData("ａ；")]
    public void A_password_stays_as_it_is(string password) =>
        Assert.Equal(password, Read("tls.server.keyPassword=" + password).Pairs.Get("tls.server.keyPassword"));

    [Theory]
    [InlineData("{\"username\":\"a\",\"password\":\"b # \"}")]
    [InlineData("{“username”:“a”,“password”:“b # ”}")]
    public void A_user_in_JSON_may_have_any_quotes(string json)
    {
        var file = Read("initAuthenticationUser=" + json);
        Assert.Equal("{\"username\":\"a\",\"password\":\"b # \"}", file.Pairs.Get("initAuthenticationUser"));
        Assert.DoesNotContain(file.Remarks, static remark => remark.Message.Contains("b #", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("iso-8859-1", "storePathRootDir=/data/café")]
    [InlineData("gbk", "storePathRootDir=/data/订单")]
    // The bytes of this value are valid UTF-8, and only the comment's are not.
    [InlineData("gbk", "storePathRootDir=/data/目录\n# 存储")]
    [InlineData("windows-1251", "storePathRootDir=/data/заказы")]
    [InlineData("big5", "storePathRootDir=/data/訂單資料")]
    [InlineData("shift_jis", "storePathRootDir=/data/注文データ")]
    [InlineData("euc-kr", "storePathRootDir=/data/데이터")]
    public void Another_encoding_is_refused_with_the_line(string name, string line)
    {
        var file = SettingsFile.Read(Encoding.GetEncoding(name).GetBytes("listenPort=1\n" + line), SettingsCatalogue.Broker);
        Assert.Equal($"line 2: encoding: {WrittenText.NotUtf8}", file.Failure?.ToString());
    }

    [Fact]
    public void Comments_may_be_in_any_encoding()
    {
        var content = Encoding.GetEncoding("gbk").GetBytes("# 存储目录\nlistenPort=10915 # 端口\nstorePathRootDir=/\\u8ba2");
        var pairs = SettingsFile.Read(content, SettingsCatalogue.Broker).Pairs;
        Assert.Equal(("10915", "/订"), (pairs.Get("listenPort"), pairs.Get("storePathRootDir")));
    }

    [Theory]
    [InlineData("<configuration>\n</configuration>")]
    [InlineData("{ \"listenPort\": 10911 }")]
    [InlineData("kvConfigPaht=/x")]
    public void A_file_without_any_setting_is_refused(string text) =>
        Assert.Contains("the file has no setting of a broker", Read(text).Failure?.Message, StringComparison.Ordinal);

    [Fact]
    public void An_empty_file_is_no_failure() => Assert.Null(Read("# nothing yet\n").Failure);

    private static SettingsFile Read(string text) => SettingsFile.Read(Encoding.UTF8.GetBytes(text), SettingsCatalogue.Broker);

    private static void AssertClean(byte[] content)
    {
        var file = SettingsFile.Read(content, SettingsCatalogue.Broker);
        Assert.Null(file.Failure);
        Assert.Equal(
            PropertiesFile.Parse(Clean)
            .Lines.Select(static line => (line.Key, line.Value)), file.Pairs.Lines.Select(static line => (line.Key, line.Value)));
    }
}
