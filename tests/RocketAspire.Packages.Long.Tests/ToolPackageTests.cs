using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The command <c>rocketmq</c>, installed from its package.</summary>
public sealed class ToolPackageTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_installed_tool_works_with_a_cluster()
    {
        await Feed.FillAsync(_folder, "RocketAspire.Tool");
        // A package of the same version from an earlier run would be taken instead.
        Dictionary<string, string> own = new() { ["NUGET_PACKAGES"] = _folder["packages"] };
        var (code, output) = await Programs.RunAsync(
            _folder.Path, own, "dotnet", "tool", "install", "RocketAspire.Tool", "--tool-path", _folder["tools"],
            "--source", _folder["feed"]);
        Assert.True(code == 0, output);
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: TestContext.Current.CancellationToken);
        (code, output) = await Programs.RunAsync(
            _folder.Path, null, _folder["tools/rocketmq"], "topic", "create", "Orders", "-n", server.ConnectionString);
        Assert.True(code == 0, output);
        Assert.Contains("created topic Orders", output, StringComparison.Ordinal);
    }
}
