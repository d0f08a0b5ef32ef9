using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.AppHost.Long.Tests.Packages;

/// <summary>What most users have: an AppHost of their own on Aspire's SDK, with the package instead of this repository.</summary>
public sealed class PackedHostingTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Run", "Full")]
    public async Task An_AppHost_that_has_only_the_package_runs_a_cluster_and_leaves_nothing_behind(bool hasCompiler)
    {
        await OutsideAppHost.BuildAsync(_folder, """
            var builder = DistributedApplication.CreateBuilder(args);
            builder.AddRocketMQ("rocketmq").WithMasterSlave(groups: 2, slavesPerMaster: 1, Replication.Sync);
            builder.Build().Run();
            """, hasCompiler ? [] : ["-p:RocketAspirePrecompilerRid=unknown-x64"]);
        await using var host = AppHostProcess.StartProgram(_folder["shop/bin/Debug/net10.0/Shop"], "--port-offset", "auto");
        await host.ReadyAsync();
        var server = hasCompiler
            ? Assert.Single(Directory.GetDirectories(_folder["shop/obj/rocketaspire"], "server-*"))
            : _folder[$"packages/rocketaspire.hosting/{Feed.Version}/tools/server"];
        Assert.NotEmpty(Signals.ProcessesWith(server));
        Assert.Equal(hasCompiler, !AssemblyFile.IsPortable(Path.Combine(server, "RocketAspire.Broker.dll")));
        Assert.Equal(
            ["broker-a", "broker-b"],
            await RoundTrip.SendToEachMasterAsync(host.NameServers, "packed", TestContext.Current.CancellationToken)
        );
        Assert.Equal(0, await host.InterruptAsync());
        await Eventually.TrueAsync("no process of the cluster is left", () => Signals.ProcessesWith(host.Store).Count == 0);
        await Eventually.TrueAsync("its data is removed", () => !Directory.Exists(host.Store));
    }
}
