using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>How settings and secrets reach a running container.</summary>
public sealed class MountedSettingsTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly TemporaryFolder _programs = new();
    private readonly string _path = Environment.GetEnvironmentVariable("PATH")!;

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("PATH", _path);
        _programs.Dispose();
    }

    [Theory]
    [InlineData("bridge", true)]
    [InlineData("shared", false)]
    public async Task A_broker_gets_its_file_and_its_secrets_also_when_the_engine_does_not_see_the_folder(string network, bool seesFolder)
    {
        OurImage.Need();
        if (!seesFolder) HideFoldersFromEngine();
        await using var builder = DistributedApplicationTestingBuilder.Create(
            "--engine", "container", "--image", OurImage.Name, "--network", network, "--volumes", "true", "--port-offset", "auto");
        var region = builder.AddParameter("region", "hidden-region", secret: true);
        var cluster = builder.AddRocketMQ("rocketmq").WithTopology("single").WithAuthentication().WithBrokerSetting("regionId", region);
        cluster.AddTopic("orders", "Orders");
        await using var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct).WaitAsync(Limit, Ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("orders", Ct).WaitAsync(Limit, Ct);

        var connection = (await app.GetConnectionStringAsync("orders", Ct))!;
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = connection, Group = "shop" }, Ct);
        Assert.True((await producer.SendAsync(new RocketMQMessage("Orders", new byte[1]), Ct)).IsAcknowledged);
        var container = cluster.Resource.Nodes[^1].Annotations.OfType<ContainerNameAnnotation>().Last().Name;
        var file = await File.ReadAllTextAsync(Path.Combine(cluster.Resource.DataPath, "broker-a", "container", "broker-a.conf"), Ct);
        Assert.DoesNotMatch("hidden-region|secretKey", file);
        var inForce = (await OurImage.RunAsync("exec", container, "cat", "/home/rocketmq/broker.properties")).Output;
        Assert.StartsWith(file, inForce, StringComparison.Ordinal);
        Assert.Contains("regionId=hidden-region", inForce, StringComparison.Ordinal);
        var mounts = await OurImage.RunAsync("inspect", "--format", "{{range .Mounts}}{{.Destination}}={{.RW}} {{end}}", container);
        Assert.Equal(seesFolder, mounts.Output.Contains("/etc/rocketmq=false", StringComparison.Ordinal));
    }

    /// <summary>As on a remote machine, the source of each bind mount is missing.</summary>
    private void HideFoldersFromEngine()
    {
        var name = ContainerProgram.Find(null).Name;
        _programs.WriteProgram(name, $$"""
            #!/bin/sh
            for word; do
              shift
              case $word in type=bind,source=*) word=type=bind,source=/missing${word#type=bind,source=} ;; esac
              set -- "$@" "$word"
            done
            PATH='{{_path}}' exec {{name}} "$@"
            """);
        Environment.SetEnvironmentVariable("PATH", _programs.Path + ":" + _path);
    }
}
