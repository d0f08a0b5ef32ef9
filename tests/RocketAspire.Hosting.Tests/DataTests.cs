using Microsoft.Extensions.Configuration;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Settings;
using RocketAspire.TestSupport;
using static RocketAspire.Hosting.Tests.TestModel;

namespace RocketAspire.Hosting.Tests;

public sealed class DataTests : TemporaryFolderCase
{
    [Fact]
    public void Without_containers_a_volume_is_a_folder_of_its_name_among_the_users_application_data()
    {
        var name = "rocketaspire-test-" + Guid.NewGuid().ToString("N");
        var folder = DataVolume.FolderOf(name);
        var home = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData);
        try
        {
            Keep(cluster => cluster.WithDataVolume(name), folder);
            Assert.Equal(Path.Combine(home, "rocketaspire", "volumes", name), folder);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void A_volume_without_a_name_has_the_same_one_in_each_run()
    {
        var first = Volume();
        Assert.EndsWith("-rocketmq-data", first, StringComparison.Ordinal);
        Assert.Equal(first, Volume());

        static string Volume()
        {
            var folder = "";
            try
            {
                Keep(cluster => folder = cluster.WithDataVolume().Resource.DataPath, null);
                return folder;
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    [Theory]
    [InlineData("../up")]
    [InlineData("")]
    [InlineData(".hidden")]
    [InlineData("a b")]
    [InlineData("line\n")]
    public void A_name_that_no_volume_can_have_is_refused(string name) => Model([], cluster =>
    {
        var error = Assert.Throws<RocketMQSettingException>(() => cluster.WithDataVolume(name));
        Assert.StartsWith($"WithDataVolume: '{name}' can't be a volume's name", error.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void A_bind_mount_counts_from_the_AppHosts_folder_and_the_users_switch_wins()
    {
        // On Windows no relative path leads to another drive.
        using var folder = OperatingSystem.IsWindows() ? TemporaryFolder.Below(AppContext.BaseDirectory) : new TemporaryFolder();
        Keep(cluster =>
        {
            var relative = Path.GetRelativePath(cluster.ApplicationBuilder.AppHostDirectory, folder["mount"]);
            Assert.False(Path.IsPathRooted(relative));
            cluster.WithDataBindMount(relative);
        }, folder["mount"]);
        Keep(cluster => cluster.WithDataBindMount(folder["other"]).WithDataVolume(), folder["switch"], "--data-path", folder["switch"]);
        Assert.False(Directory.Exists(folder["other"]));
    }

    [Fact]
    public void The_topology_has_the_settings_that_an_administrator_changed_in_an_earlier_run()
    {
        Keep(cluster => DataFolder.Write(cluster.WithDataPath(Folder["data"]).Resource.Topology!, Folder["data"], Assert.Fail), null);
        File.AppendAllText(Path.Combine(Folder["data"], "broker-a", "broker.conf"), "fileReservedTime=999\nmaxMessageSize=5000\n");
        Keep(cluster =>
        {
            var conf = cluster.WithDataPath(Folder["data"]).WithBrokerSetting("maxMessageSize", "6000").Resource.Topology!.Brokers[0].Conf;
            Assert.Equal(("999", "6000"), (conf.Get("fileReservedTime"), conf.Get("maxMessageSize")));
        }, null);
    }

    [Fact]
    public void The_switch_for_temporary_data_wins_over_calls_and_settings_files()
    {
        var volume = "rocketaspire-test-" + Guid.NewGuid().ToString("N");
        Model(["--temporary-data=true"], cluster =>
        {
            cluster.WithDataPath(Folder["call"]).WithDataVolume(volume).WithProxy(false);
            Assert.Equal((true, null), (cluster.Resource.IsDataTemporary, cluster.Resource.DataVolume));
            Assert.Null(ClusterBuilder.Of(cluster).Problem);
        }, ("RocketMQ:DataPath", Folder["all"]), ("RocketMQ:rocketmq:DataPath", Folder["own"]));
        Assert.Empty(Directory.GetFileSystemEntries(Folder.Path));
        Assert.False(Directory.Exists(DataVolume.FolderOf(volume)));
    }

    [Fact]
    public void Switches_for_kept_and_for_temporary_data_are_refused_together() => Model(["--data-path", "kept", "--temporary-data"],
        static cluster => Assert.StartsWith("--data-path: keeps", ClusterBuilder.Of(cluster).Problem?.Message, StringComparison.Ordinal));

    [Theory]
    [InlineData("--ROCKETMQ:DATAPATH")]
    [InlineData("--rocketmq:datapath")]
    [InlineData("--RocketMQ:data-path")]
    [InlineData("--ROCKETMQ:ROCKETMQ:DATAPATH")]
    [InlineData("--DATA-PATH")]
    public void The_name_of_the_data_folders_setting_ignores_case(string name)
    {
        Keep(static _ => { }, Folder["data"], $"{name}={Folder["data"]}");
    }

    [Fact]
    public void Each_key_ignores_case_and_takes_the_booleans_of_a_JSON_file()
    {
        using var configuration = new ConfigurationManager();
        configuration.AddInMemoryCollection(
            ClusterOptions.All.Select(static option => KeyValuePair.Create($"ROCKETMQ:{option.Key.ToUpperInvariant()}", (string?)"False")));
        var given = new SettingsReader().ReadOwn(configuration, "rocketmq", Assert.Fail).ToDictionary(static setting => setting.Name);
        Assert.All(ClusterOptions.All, option =>
            Assert.Equal(option is ClusterOption<bool?> ? "false" : "False", given[option.Name].Value));
    }
}
