using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests.Packages;

public sealed class AspirePublishTests : TemporaryFolderCase
{
    [Fact]
    public async Task Publish_do_and_deploy_work_for_an_application_with_a_cluster()
    {
        if ((await Programs.RunAsync(Checkout.Root, null, "dotnet", "tool", "run", "aspire", "--version")).Code != 0)
            Assert.Skip("Aspire's command line tool isn't restored: dotnet tool restore");
        await OutsideAppHost.BuildAsync(Folder, """
            var builder = DistributedApplication.CreateBuilder(args);
            var rocketmq = builder.AddRocketMQ("rocketmq");
            builder.AddContainer("shop", "example.com/shop").WithReference(rocketmq).WaitFor(rocketmq);
            builder.AddRocketMQ("audit").PublishAs(PublishTarget.Hosts, "10.0.0.1", "10.0.0.2");
            // As the step of a Docker Compose environment, which deploys what was published.
            #pragma warning disable ASPIREPIPELINES001
            builder.Pipeline.AddStep("up", _ => Task.CompletedTask, dependsOn: "publish", requiredBy: "deploy");
            builder.Build().Run();
            """);

        var steps = await AspireAsync(0, "publish", "--list-steps");
        Assert.Contains("publish-rocketmq", steps, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder["out"]));

        // The second time, its own files are in the way.
        for (var i = 0; i < 2; i++)
        {
            var published = await AspireAsync(0, "publish", "-o", Folder["out"]);
            Assert.Contains("docker compose -f", published, StringComparison.Ordinal);
            Assert.True(File.Exists(Folder["out/rocketmq/docker-compose.yml"]), published);
            Assert.True(File.Exists(Folder["out/audit/10.0.0.2/install.sh"]), published);
        }

        await AspireAsync(0, "do", "publish-rocketmq", "-o", Folder["one"], "--", "--publish", "kubernetes");
        Assert.True(File.Exists(Folder["one/rocketmq/kustomization.yaml"]));
        Assert.False(Directory.Exists(Folder["one/audit"]));

        string[] tooFew = ["-o", Folder["none"], "--", "--publish", "hosts", "--hosts", "10.0.0.1"];
        var refused = await AspireAsync(null, ["publish", .. tooFew]);
        Assert.Contains("--hosts: 1 given, but broker-a has 2 nodes", refused, StringComparison.Ordinal);
        Assert.DoesNotContain("   at RocketAspire.", refused, StringComparison.Ordinal);

        // No service refers to the second cluster, so it needs no name servers.
        Assert.Contains("can't reach rocketmq", await AspireAsync(null, ["deploy", .. tooFew]), StringComparison.Ordinal);
        var deployed = await AspireAsync(0, ["deploy", .. tooFew, "--Parameters:rocketmq-name-servers", "192.0.2.1:9876"]);
        Assert.Contains("rocketmq isn't published: --hosts: 1 given", deployed, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder["none/rocketmq"]));
    }

    /// <param name="code">The expected exit code; null for any that tells a failure.</param>
    /// <param name="args">The command, its options and, behind two hyphens, the AppHost's own.</param>
    private async Task<string> AspireAsync(int? code, params string[] args)
    {
        var own = Array.IndexOf(args, "--") is >= 0 and var at ? at : args.Length;
        var environment = new Dictionary<string, string> { ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "true" };
        string[] all =
        [
            "tool", "run", "aspire", "--",
            .. args[..own], "--apphost", Folder["shop/Shop.csproj"], "--no-build", "--non-interactive", "--nologo",
            .. args[own..],
        ];
        var ended = await Programs.RunAsync(Checkout.Root, environment, "dotnet", all);
        Assert.True(code is null ? ended.Code != 0 : ended.Code == code, $"exit code {ended.Code}: {ended.Output}");
        return ended.Output;
    }
}
