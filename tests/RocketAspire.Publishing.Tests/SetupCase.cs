using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>The published <c>setup.sh</c> on our own brokers, with an <c>mqadmin</c> that records calls and processes.</summary>
public abstract partial class SetupCase : FolderCase
{
    private protected static CancellationToken Ct => TestContext.Current.CancellationToken;

    [GeneratedRegex("^await_cluster '[^']*'", RegexOptions.Multiline)]
    private static partial Regex NameServers();

    private protected async Task PublishAsync(RocketMQTestServer server, Action<IResourceBuilder<RocketMQClusterResource>> declare)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        var name = (await server.Admin.Brokers.ListAsync(Ct))[0].Cluster;
        Published.To(Folder["out"], ["--topology", "2m-noslave", "--publish", "compose"],
            cluster => declare(cluster.WithBrokerSetting("brokerClusterName", name)));
        await PointAtAsync(server);
        Directory.CreateDirectory(Folder["home/bin"]);
        await File.WriteAllTextAsync(Folder["home/bin/mqadmin"], $"""
            echo "$*" >>'{Folder["starts"]}'
            while IFS= read -r line; do
              echo "$line" | cut -f 2 >>'{Folder["calls"]}'
              cat /proc/[0-9]*/cmdline >>'{Folder["processes"]}' 2>/dev/null
              echo "$line"
            done | '{OwnNodes.Server}' admin "$@"
            """.ReplaceLineEndings("\n"), Ct);
    }

    private protected async Task PointAtAsync(RocketMQTestServer server)
    {
        var script = await File.ReadAllTextAsync(Folder["out/setup.sh"], Ct);
        script = NameServers().Replace(script, $"await_cluster '{server.ConnectionString}'");
        await File.WriteAllTextAsync(Folder["out/setup.sh"], script, Ct);
    }

    /// <returns>The commands that it has run.</returns>
    private protected async Task<string[]> RunAsync(params (string Name, string Value)[] variables)
    {
        var (code, output) = await TryAsync(variables);
        Assert.True(code == 0 && output.EndsWith("the cluster is set up\n", StringComparison.Ordinal), output);
        return await File.ReadAllLinesAsync(Folder["calls"], Ct);
    }

    private protected async Task<(int Code, string Output)> TryAsync(params (string Name, string Value)[] variables)
    {
        File.Delete(Folder["calls"]);
        var environment = SecretsFile.Read(Folder["out"]);
        (environment["ROCKETMQ_HOME"], environment["PREFIX"]) = (Folder["home"], Folder.Path);
        foreach (var (name, value) in variables) environment[name] = value;
        return await Programs.RunAsync(TimeSpan.FromMinutes(5), Folder["out"], environment, "sh", "setup.sh");
    }
}
