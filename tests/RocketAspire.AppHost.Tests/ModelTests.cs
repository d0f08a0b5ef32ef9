using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Tests;

/// <summary>A cluster takes neither the switches nor the names of the application around it.</summary>
public sealed class ModelTests
{
    [Fact]
    public async Task The_applications_own_switches_words_and_settings_are_its_own()
    {
        await using var builder =
            DistributedApplicationTestingBuilder.Create("migrate", "--seed", "true", "--verbose", "--RocketMQ:Consumers=4", "--help");
        var cluster = builder.AddRocketMQ("rocketmq").Resource;
        Assert.Equal(6, cluster.Nodes.Count);
        Assert.NotNull(cluster.Topology);
    }

    [Fact]
    public async Task Resources_called_proxy_and_console_stand_before_and_behind_a_cluster()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create();
        builder.AddExecutable("proxy", TestProgram.Command, ".", TestProgram.Arguments("sleep"));
        var first = builder.AddRocketMQ("rocketmq");
        builder.AddExecutable("console", TestProgram.Command, ".", TestProgram.Arguments("sleep"));
        Assert.Contains(builder.Resources, static r => r.Name == "rocketmq-proxy");
        Assert.Equal(6, first.Resource.Nodes.Count);
    }
}
