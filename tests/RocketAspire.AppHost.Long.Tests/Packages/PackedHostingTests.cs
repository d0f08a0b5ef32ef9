using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.AppHost.Long.Tests.Packages;

/// <summary>What most users have: an AppHost of their own on Aspire's SDK, with the package instead of this repository.</summary>
public sealed class PackedHostingTests : TemporaryFolderCase
{
    [Fact]
    public async Task Without_a_precompiler_an_AppHost_runs_the_portable_server_of_the_package()
    {
        await OutsideAppHost.BuildAsync(Folder, """
            var builder = DistributedApplication.CreateBuilder(args);
            builder.AddRocketMQ("rocketmq").WithMasterSlave(groups: 2, slavesPerMaster: 1, Replication.Sync);
            builder.Build().Run();
            """, "-p:RocketAspirePrecompilerRid=unknown-x64");
        await using var host = AppHostProcess.StartProgram(Folder["shop/bin/Debug/net10.0/Shop"], "--port-offset", "auto");
        await host.ReadyAsync();
        var server = Folder[$"packages/rocketaspire.hosting/{Feed.Version}/tools/server"];
        Assert.NotEmpty(Signals.ProcessesWith(server));
        Assert.True(AssemblyFile.IsPortable(Path.Combine(server, "RocketAspire.Broker.dll")));
        Assert.Equal(
            ["broker-a", "broker-b"],
            await RoundTrip.SendToEachMasterAsync(host.NameServers, "packed", TestContext.Current.CancellationToken)
        );
        Assert.Equal(0, await host.InterruptAsync());
    }
}
