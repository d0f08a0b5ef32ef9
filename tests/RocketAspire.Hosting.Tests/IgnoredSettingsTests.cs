using Microsoft.Extensions.DependencyInjection;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

/// <summary>The start names each setting that the cluster can't follow.</summary>
public sealed class IgnoredSettingsTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("RocketMQ:TemporaryData", "true", false)]
    [InlineData("RocketMQ:rocketmq:TemporaryData", "true", true)]
    [InlineData("RocketMQ:DataPath", "other", false)]
    [InlineData("RocketMQ:DataPath", "other", true)]
    [InlineData("temporary-data", "true", false)]
    public async Task A_late_setting_that_was_to_protect_kept_data_refuses_the_start(string key, string value, bool isReadAgain)
    {
        var (problem, _) = await CheckAsync(cluster =>
        {
            cluster.WithDataPath(Folder.Path).ApplicationBuilder.Configuration[key] = value;
            if (isReadAgain) cluster.WithProxy(false);
        });
        Assert.EndsWith($"--{key}={value}", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RocketMQ:Topology", "dledger", true)]
    [InlineData("RocketMQ:rocketmq:Proxy", "false", true)]
    [InlineData("RocketMQ:Topolgy", "dledger", true)]
    [InlineData("RocketMQ:TemporaryData", "false", true)]
    [InlineData("RocketMQ:TemporaryData", "true", false)]
    [InlineData("RocketMQ:DataPath", "other", false)]
    [InlineData("topology", "dledger", true)]
    public async Task Another_late_setting_gets_a_warning(string key, string value, bool keepsData)
    {
        var (problem, warnings) = await CheckAsync(cluster =>
        {
            if (keepsData) cluster.WithDataPath(Folder.Path);
            cluster.ApplicationBuilder.Configuration[key] = value;
        });
        Assert.Null(problem);
        Assert.Contains(key, Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_that_take_effect_get_no_warning()
    {
        var (problem, warnings) = await CheckAsync(static cluster =>
        {
            cluster.ApplicationBuilder.Configuration["RocketMQ:NameServers"] = "3";
            cluster.WithProxy(false).WithBrokerSetting("brokerIP1", "127.0.0.1").WithBrokerSetting("brokerIP2", "localhost");
            Assert.Equal(3, cluster.Resource.Topology!.NameServers.Length);
        });
        Assert.Null(problem);
        Assert.Empty(warnings);
    }

    [Theory]
    [InlineData("localhost", null)]
    [InlineData("192.0.2.1", "broker-b-s")]
    public async Task Another_advertised_address_refuses_the_start_and_names_the_switch(string address, string? broker)
    {
        var (problem, _) = await CheckAsync(cluster => cluster.WithBrokerSetting("brokerIP1", address, broker));
        Assert.Matches($"^brokerIP1 of {broker ?? "broker-a"}: .*--host", problem);
    }

    [Theory]
    [InlineData("namesrvAddr", "rmqnamesrv:9876")]
    [InlineData("brokerIP2", "192.0.2.1")]
    [InlineData("bindAddress", "192.0.2.1")]
    [InlineData("haMasterAddress", "192.0.2.1:10912")]
    public async Task Another_replaced_address_gets_one_warning(string key, string value)
    {
        var (problem, warnings) = await CheckAsync(cluster => cluster.WithBrokerSetting(key, value));
        Assert.Null(problem);
        Assert.Contains($"{key} of broker-a replaces", Assert.Single(warnings), StringComparison.Ordinal);
    }

    private static async Task<(string? Problem, List<string> Warnings)> CheckAsync(Action<IResourceBuilder<RocketMQClusterResource>> use)
    {
        var builder = DistributedApplicationTestingBuilder.Create("--port-offset=0");
        var cluster = builder.AddRocketMQ("rocketmq");
        use(cluster);
        await using var app = builder.Build();
        cluster.Resource.Notices.Start(cluster.Resource, app.Services);
        ClusterBuilder.Of(cluster).CheckSettings();
        // The first batch has all earlier lines, and this line ensures that there is one.
        cluster.Resource.Notices.Say("checked");
        var log = app.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(cluster.Resource);
        var lines = await log.FirstAsync(TestContext.Current.CancellationToken);
        return (ClusterBuilder.Of(cluster).Problem?.Message, [.. lines.SkipLast(1).Select(static line => line.Content)]);
    }
}
