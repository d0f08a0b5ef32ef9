using RocketAspire.AppHost.Long.Tests.Packages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Journeys.Tests;

/// <summary>What most users have: an AppHost and a service outside this repository, with the packages of what is built.</summary>
public sealed class PackagesJourney : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_AppHost_and_a_client_that_have_only_the_packages_deliver_a_message()
    {
        await OutsideAppHost.BuildAsync(_folder, """
            var builder = DistributedApplication.CreateBuilder(args);
            builder.AddRocketMQ("rocketmq").WithTopology("single");
            builder.Build().Run();
            """);
        await using var host = AppHostProcess.StartProgram(_folder["shop/bin/Debug/net10.0/Shop"], "--port-offset", "auto");
        await host.ReadyAsync();

        TheNodesRunThePackagesServerPrecompiled();
        await HelloSendsAndReceivesWithTheClientsPackageAsync(host);

        Assert.Equal(0, await host.InterruptAsync());
        await Eventually.TrueAsync("no process of the cluster is left", () => Signals.ProcessesWith(host.Store).Count == 0);
        await Eventually.TrueAsync("its data is removed", () => !Directory.Exists(host.Store));
    }

    private void TheNodesRunThePackagesServerPrecompiled()
    {
        var server = Assert.Single(Directory.GetDirectories(_folder["shop/obj/rocketaspire"], "server-*"));
        Assert.NotEmpty(Signals.ProcessesWith(server));
        Assert.False(AssemblyFile.IsPortable(Path.Combine(server, "RocketAspire.Broker.dll")));
    }

    private async Task HelloSendsAndReceivesWithTheClientsPackageAsync(AppHostProcess host)
    {
        var program = await File.ReadAllTextAsync(
            Path.Combine(Checkout.Root, "samples", "Hello", "Program.cs"), TestContext.Current.CancellationToken);
        new OutsideProject("hello/Hello.csproj", "RocketAspire.Client").Write(_folder, program);

        var (code, output) = await Programs.RunAsync(_folder["hello"], null, "dotnet", "run", "--", host.NameServers);

        Assert.True(code == 0, output);
        Assert.Matches(@"received \w+: Hello, RocketMQ", output);
    }
}
