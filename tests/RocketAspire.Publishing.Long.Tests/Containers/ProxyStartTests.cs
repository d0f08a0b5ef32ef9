using k8s.Models;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Publishing.Tests.Kubernetes;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests.Containers;

/// <summary>A proxy that starts before its cluster has a master.</summary>
public sealed class ProxyStartTests : FolderCase
{
    [Theory]
    [InlineData("create system broadcast topic DefaultHeartBeatSyncerTopic failed on cluster c", 0, 2)]
    [InlineData("the settings can't be read", 1, 1)]
    public async Task The_container_outlasts_only_a_start_without_a_master(string error, int exitCode, int starts)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "containers run Linux");
        var (name, text) = ContainerFiles.ProxyScript;
        File.WriteAllText(Folder[name], text);
        File.WriteAllText(
            Folder[ContainerFiles.RunScript], $"echo \"$*\" >>starts\n[ $(wc -l <starts) = 2 ] && exit\necho \"{error}\" >&2\nexit 1\n");

        var (code, _) = await Programs.RunAsync(Folder.Path, null, "env", "HOME=" + Folder.Path, "bash", name, "mqproxy", "-pc", "p");

        Assert.Equal(exitCode, code);
        Assert.Equal(Enumerable.Repeat("mqproxy -pc p", starts), File.ReadAllLines(Folder["starts"]));
    }

    [Fact]
    public void Only_the_pods_of_the_proxy_have_the_script()
    {
        var cluster = new Manifests(Folder);

        Assert.Equal(["proxy"], cluster.Of<V1ConfigMap>().Where(static map => map.Data.ContainsKey("run-proxy.sh")).Select(m => m.Name()));
        Assert.Equal(["bash", "/etc/rocketmq/run-proxy.sh"], cluster.Named<V1Deployment>("proxy").Spec.Template.Spec.Containers[0].Command);
    }

    [Fact]
    public void Only_one_container_of_Compose_mounts_the_script()
    {
        Published.To(Folder["out"], ["--publish", "compose"]);

        var lines = File.ReadAllLines(Folder["out/docker-compose.yml"]);
        Assert.Single(lines, static line => line.Contains("./run-proxy.sh:", StringComparison.Ordinal));
        Assert.True(File.Exists(Folder["out/run-proxy.sh"]));
    }
}
