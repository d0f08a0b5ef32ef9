using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The command <c>rocketmq</c>, installed from its package.</summary>
public sealed class ToolPackageTests : TemporaryFolderCase
{
    [Fact]
    public async Task The_installed_tool_works_with_a_cluster()
    {
        await Feed.FillAsync(Folder, "RocketAspire.Tool");
        // A package of the same version from an earlier run would be taken instead.
        Dictionary<string, string> own = new() { ["NUGET_PACKAGES"] = Folder["packages"] };
        await Programs.RunAsync(
            Folder.Path, own, "dotnet", "tool", "install", "RocketAspire.Tool", "--tool-path", Folder["tools"],
            "--source", Folder["feed"]).SucceededAsync();
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var output = await Programs.RunAsync(
            Folder.Path, null, Folder["tools/rocketmq"], "topic", "create", "Orders", "-n", server.ConnectionString).SucceededAsync();
        Assert.Contains("created topic Orders", output, StringComparison.Ordinal);
    }
}
