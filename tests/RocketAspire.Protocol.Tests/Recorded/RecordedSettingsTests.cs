using RocketAspire.Protocol.Config;

namespace RocketAspire.Protocol.Tests.Recorded;

/// <summary>The linter's table of settings agrees with the jars of 5.5.0.</summary>
public sealed class RecordedSettingsTests
{
    private static readonly Version Before = new(5, 3, 3);
    private static readonly Version Recorded = new(5, 5, 0);

    // Columns: change, class, setting, type, default in 5.3.3, default in 5.5.0. The linter has no table of the proxy's settings.
    private static readonly string[][] Added =
    [
        .. Recording.Lines("settings-5.5.0.tsv").Select(static line => line.Split('\t'))
            .Where(static row => row is ["added", not "ProxyConfig", ..]),
    ];

    [Fact]
    public void The_table_dates_exactly_the_added_settings_after_5_3_3_and_up_to_5_5_0()
    {
        var dated = BrokerConf.Declared.Concat(BrokerConf.Undeclared)
            .Where(static key => Version.TryParse(ApacheReleases.FirstOf(key.Name), out var first) && first > Before && first <= Recorded)
            .Where(static key => !Version.TryParse(ApacheReleases.LastOf(key.Name), out var last) || last >= Recorded);

        Assert.Equal(76, Added.Length);
        Assert.Equal(Added.Select(static row => row[2]).Order(), dated.Select(static key => key.Name).Order());
    }

    [Fact]
    public void Each_added_setting_has_its_type_and_default() => Assert.All(Added, static row =>
    {
        var key = Assert.IsAssignableFrom<BrokerConfKey>(BrokerConf.Find(row[2]));
        var kind = row[3] switch
        {
            "boolean" => ConfKind.Bool,
            "String" => ConfKind.Text,
            var type => Enum.Parse<ConfKind>(type, ignoreCase: true),
        };
        Assert.Equal((row[2], kind, row[5]), (key.Name, key.Kind, key.Default));
    });
}
