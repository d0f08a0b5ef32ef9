using System.Text;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Protocol.Tests.Config;

public sealed class SettingsEditorTests
{
    [Theory]
    [InlineData("# a\nlistenPort=1 # the port\n\nbrokerName=a\n", "# a\nlistenPort=2\n\nbrokerName=a\n")]
    [InlineData("brokerName=a", "brokerName=a\nlistenPort=2\n")]
    [InlineData("brokerName=a\r\nlistenPort:1\r\n", "brokerName=a\r\nlistenPort=2\r\n")]
    [InlineData("listenPort=1\nlistenPort=3\n", "listenPort=1\nlistenPort=2\n")]
    [InlineData("listenPort=\\\n   1\nbrokerName=a\n", "listenPort=2\nbrokerName=a\n")]
    [InlineData("", "listenPort=2\n")]
    public void A_changed_setting_takes_its_own_lines_place_only(string before, string after) =>
        Assert.Equal(after, Encoding.UTF8.GetString(Change(Encoding.UTF8.GetBytes(before))));

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void The_encoding_stays(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Assert.Equal(
            [.. encoding.GetPreamble(), .. encoding.GetBytes("# 订单\nlistenPort=2\n")],
            Change([.. encoding.GetPreamble(), .. encoding.GetBytes("# 订单\nlistenPort=1\n")]));
    }

    [Fact]
    public void A_comment_keeps_bytes_that_are_no_UTF8()
    {
        var gbk = CodePagesEncodingProvider.Instance.GetEncoding("gbk")!;
        Assert.Equal(gbk.GetBytes("# 订单目录\nlistenPort=2\n"), Change(gbk.GetBytes("# 订单目录\nlistenPort=1\n")));
    }

    private static byte[] Change(byte[] content) => SettingsEditor.Change(content, [new("listenPort", "2")], SettingsCatalogue.Broker);
}
