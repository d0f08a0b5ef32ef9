using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class RestrictedMachineTests : TemporaryFolderCase
{
    private static readonly string AppHost = Checkout.Program("RocketAspire.AppHost");

    [Fact]
    public async Task A_cluster_starts_without_a_request_to_the_HTTP_proxy()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var environment = new Dictionary<string, string>
        {
            ["http_proxy"] = $"http://{proxy.LocalEndpoint}",
            ["https_proxy"] = $"http://{proxy.LocalEndpoint}",
            ["no_proxy"] = "intranet.example",
            ["NO_PROXY"] = "intranet.example",
        };

        // With --doctor, the AppHost ends after it has examined its cluster.
        var (_, output) = await Programs.RunAsync(
            Folder.Path, environment, AppHost, "--topology", "single", "--port-offset", "auto", "--proxy", "false", "--doctor");

        Assert.Contains("rocketmq is ready in ", output, StringComparison.Ordinal);
        Assert.False(proxy.Pending());
    }

    [Fact]
    public async Task A_limit_of_256_open_files_is_named_before_the_start()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such limit");

        // Publishing builds the same model, and leaves no processes when it runs out of files.
        var (_, output) = await Programs.RunAsync(
            Folder.Path, null, "sh", "-c", "ulimit -n 256 && ulimit -c 0 && exec \"$@\"", "sh",
            AppHost, "--publish", "compose", "--output-path", Folder["out"]);

        Assert.StartsWith("warning: the limit of open files is 256", output, StringComparison.Ordinal);
    }
}
