using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>The programs that read the published files, and their linters, accept them.</summary>
public sealed class CheckerTests : FolderCase
{
    [Fact]
    public async Task The_scripts_of_containers_are_clean()
    {
        Programs.Need("shellcheck", "scripts aren't checked");
        foreach (var (name, text) in ContainerFiles.ScriptsWith(offsetsRepair: false).Append(ContainerFiles.ProxyScript))
            File.WriteAllText(Folder[name], text);
        Assert.Equal(
            (0, ""), await Programs.RunAsync(Folder.Path, null, "shellcheck", "access.sh", "run-node.sh", "run-proxy.sh", "health.sh"));
    }

    [Fact]
    public async Task The_scripts_of_hosts_are_clean()
    {
        Programs.Need("shellcheck", "scripts aren't checked");
        Published.To(Folder["out"], ["--topology", "single", "--publish", "hosts", "--hosts", "10.0.0.1"], static cluster =>
            cluster.WithAuthentication().AddTopic("orders"));
        var scripts = Directory.GetFiles(Folder["out/10.0.0.1"], "*.sh").Select(static path => Path.GetFileName(path)).Order().ToList();
        Assert.Equal(["access.sh", "install.sh", "lib.sh", "restart.sh", "run-node.sh", "setup.sh", "start.sh", "stop.sh"], scripts);
        Assert.Equal((0, ""), await Programs.RunAsync(Folder["out/10.0.0.1"], null, "shellcheck", ["-x", .. scripts]));
    }

    [Fact]
    public async Task Units_are_what_systemd_takes()
    {
        Programs.Need("systemd-analyze", "units aren't verified");
        Published.To(Folder["out"], ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2"]);
        var units = Directory.GetFiles(Folder["out/10.0.0.1/systemd"]);
        Assert.Equal(4, units.Length);
        var output = await Programs.RunAsync(Folder.Path, null, "systemd-analyze", ["verify", "--man=no", .. units]).SucceededAsync();
        Assert.DoesNotContain(Folder.Path, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kustomize_makes_a_Secret_of_the_environment_file()
    {
        Programs.Need("kubectl", "the kustomization isn't built");
        Published.To(Folder["out"], ["--publish", "kubernetes"], AccessTests.Protect);
        var output = await Programs.RunAsync(Folder["out"], null, "kubectl", "kustomize").SucceededAsync();
        Assert.Contains("ROCKETMQ_NODES_SECRET: " + Convert.ToBase64String("a-secret-of-the-test"u8), output, StringComparison.Ordinal);
        Assert.Equal("a-secret-of-the-test", SecretsFile.Read(Folder["out"])[PublishedSecrets.SecretVariable]);
    }

    [Fact]
    public async Task Compose_itself_takes_the_file()
    {
        Published.To(Folder["out"], ["--publish", "compose"]);
        var program = await ComposeAsync();
        Assert.SkipWhen(
            program is null, "neither docker compose nor a podman-compose with 'config' is installed: the file is only read by its rules");
        var output = await Programs.RunAsync(
            Folder["out"], null, program[0], [.. program.Skip(1), "-f", "docker-compose.yml", "config"]).SucceededAsync();
        Assert.Contains("broker-b-s", output, StringComparison.Ordinal);
    }

    private static async Task<string[]?> ComposeAsync()
    {
        // Without its plugin, docker answers --help with its own.
        if (Programs.Has("docker") && (await Programs.RunAsync("/", null, "docker", "compose", "version")).Code == 0)
            return ["docker", "compose"];
        if (Programs.Has("docker-compose")) return ["docker-compose"];
        if (!Programs.Has("podman-compose")) return null;
        // Up to 1.0 it has no such command.
        return Regex.IsMatch((await Programs.RunAsync("/", null, "podman-compose", "--help")).Output, @"\bconfig\b")
            ? ["podman-compose"]
            : null;
    }
}
