using RocketAspire.AppHost.Long.Tests.Packages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Journeys.Tests;

/// <summary>What most users have: an AppHost and a service outside this repository, with the packages of what is built.</summary>
public sealed class PackagesJourney : TemporaryFolderCase
{
    [Fact]
    public async Task An_AppHost_and_a_client_that_have_only_the_packages_deliver_a_message()
    {
        await OutsideAppHost.BuildAsync(Folder, """
            var builder = DistributedApplication.CreateBuilder(args);
            builder.AddRocketMQ("rocketmq").WithTopology("single");
            builder.Build().Run();
            """);
        await using var host = AppHostProcess.StartProgram(Folder["shop/bin/Debug/net10.0/Shop"], "--port-offset", "auto");
        await host.ReadyAsync();

        TheNodesRunThePackagesServerPrecompiled();
        await HelloSendsAndReceivesWithTheClientsPackageAsync(host);

        Assert.Equal(0, await host.InterruptAsync());
        await Eventually.TrueAsync("no process of the cluster is left", () => Signals.ProcessesWith(host.Store).Count == 0);
        await Eventually.TrueAsync("its data is removed", () => !Directory.Exists(host.Store));
    }

    private void TheNodesRunThePackagesServerPrecompiled()
    {
        var server = Assert.Single(Directory.GetDirectories(Folder["shop/obj/rocketaspire"], "server-*"));
        Assert.NotEmpty(Signals.ProcessesWith(server));
        Assert.False(AssemblyFile.IsPortable(Path.Combine(server, "RocketAspire.Broker.dll")));
    }

    private async Task HelloSendsAndReceivesWithTheClientsPackageAsync(AppHostProcess host)
    {
        var program = await File.ReadAllTextAsync(
            Path.Combine(Checkout.Root, "samples", "Hello", "Program.cs"), Ct);
        new OutsideProject("hello/Hello.csproj", "RocketAspire.Client").Write(Folder, program);

        var output = await Programs.RunAsync(Folder["hello"], null, "dotnet", "run", "--", host.NameServers).SucceededAsync();
        Assert.Matches(@"received \w+: Hello, RocketMQ", output);
    }
}
