using System.Text;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Protocol.Tests.Config;

public sealed class SettingsLimitTests
{
    public static TheoryData<string> Pieces =>
    [
        "listenPort=10911\n",
        "unheardOf=1\n",
        "namesrvAddr=10.0.0.1:9876;\\\n",
        "# a comment\n",
        "storePathRootDir=D:\\a\\b\\c\\d # x\n",
        "\\",
        "\"'“",
        "=",
        "订",
        " ",
    ];

    [Theory]
    [MemberData(nameof(Pieces))]
    public void Ten_times_the_size_costs_ten_times_as_much(string piece)
    {
        var small = Cost(piece, 2_000);
        var large = Cost(piece, 20_000);
        Assert.True(
            large <= (small * 12) + 100_000, $"{small} bytes were allocated for a file of 2,000 characters, {large} for one of 20,000");
    }

    [Fact]
    public void A_file_that_is_too_large_is_refused_unread()
    {
        var content = new byte[SettingsFile.MaxBytes + 1];
        content.AsSpan().Fill((byte)'a');
        var before = GC.GetAllocatedBytesForCurrentThread();
        var file = SettingsFile.Read(content, SettingsCatalogue.Broker);
        Assert.Equal("size: a settings file has at most 1048576 bytes", file.Failure?.ToString());
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void Too_many_settings_are_refused_with_the_line()
    {
        var text = new StringBuilder().Insert(0, "listenPort=1\n", SettingsFile.MaxSettings + 1).ToString();
        Assert.Equal(
            "line 5001: size: a settings file has at most 5000 settings",
            SettingsFile.Read(Encoding.UTF8.GetBytes(text), SettingsCatalogue.Broker).Failure?.ToString());
    }

    private static long Cost(string piece, int length)
    {
        var content = Encoding.UTF8.GetBytes("brokerName=a\n" + new StringBuilder().Insert(0, piece, length / piece.Length));
        // The catalogue's indexes are made once.
        _ = SettingsFile.Read(content, SettingsCatalogue.Broker);
        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = SettingsFile.Read(content, SettingsCatalogue.Broker);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
