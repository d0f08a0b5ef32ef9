using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Hosts;

/// <summary>What the scripts refuse, to protect stores and accounts.</summary>
public sealed class HostScriptsTests : HostScriptsCase
{
    [Fact]
    public async Task A_folder_without_its_secrets_neither_removes_the_installed_ones_nor_starts_an_open_broker()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Published.To(Folder["out"], ["--topology", "single", "--publish", "hosts", "--hosts", "127.0.0.1", "--image-tag", "4.9.8"],
            static cluster => cluster.WithAuthentication());
        OwnNodes.MakeDistribution(Folder["rocketmq"]);
        var installed = Folder["root/etc/rocketmq/secrets.env"];
        await InstallAsync();
        File.Delete(Path.Combine(Host, "secrets.env"));

        Assert.Equal(0, (await RunAsync("install.sh")).Code);
        Assert.True(File.Exists(installed));

        File.Delete(installed);
        Assert.Contains("the nodes have secrets, but there is no", (await RunAsync("install.sh")).Output, StringComparison.Ordinal);
        var node = await Programs.RunAsync(Host, null, "sh", "run-node.sh", "mqbroker", Folder["root/etc/rocketmq/broker-a.properties"]);
        Assert.Contains("asks for accounts", node.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("4.9.8", "authenticationEnabled")]
    [InlineData("5.3.3", "aclEnable")]
    public async Task A_release_that_would_ignore_the_accounts_is_refused(string release, string key)
    {
        Publish();
        Folder.Write($"rocketmq/lib/rocketmq-common-{release}.jar");
        File.AppendAllText(Path.Combine(Host, "conf/broker-a.properties"), key + "=true\n");
        Assert.Equal(
            (2, $"install.sh: RocketMQ {release} would ignore the accounts of these settings; publish again with --image-tag {release}\n"),
            await Programs.RunAsync(Host, PrefixAndHome, "sh", "install.sh"));
    }
}
