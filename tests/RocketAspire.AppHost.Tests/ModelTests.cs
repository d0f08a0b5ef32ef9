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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_the_forwarded_console_of_a_codespace_is_told_that_something_else_protects_it(bool isCodespace)
    {
        // That assembly knows where the console is. Its own entry point would start a cluster when the builder is disposed.
        var options = new DistributedApplicationOptions { AssemblyName = "RocketAspire.AppHost", Args = [], DisableDashboard = true };
        var builder = DistributedApplication.CreateBuilder(options);
        builder.Configuration["CODESPACES"] = $"{isCodespace}";
        builder.AddRocketMQ("rocketmq").WithConsole(true);
        var console = builder.Resources.Single(static resource => resource.Name == "rocketmq-console");

        List<object> args = [];
        foreach (var annotation in console.Annotations.OfType<CommandLineArgsCallbackAnnotation>()) await annotation.Callback(new(args));

        Assert.Equal(isCodespace, args.Contains("--external-auth=true"));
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
