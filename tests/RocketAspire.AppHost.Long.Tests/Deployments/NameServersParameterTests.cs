using RocketAspire.Hosting;
using RocketAspire.Hosting.Tests.Publishing;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests.Deployments;

public sealed class NameServersParameterTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("compose", "", "namesrv-1:9876;namesrv-2:9877", "for services on its network rocketmq_default")]
    [InlineData("compose", "--host 192.0.2.7", "192.0.2.7:9876;192.0.2.7:9877", "published with the application.")]
    [InlineData("kubernetes", "", "namesrv-0.namesrv.rocketmq:9876;namesrv-1.namesrv.rocketmq:9876", "in the namespace rocketmq")]
    [InlineData("other", "--hosts 10.0.0.1,10.0.0.2", "10.0.0.1:9876;10.0.0.2:9876", "published with the application.")]
    [InlineData("kubernetes", "--publish compose", null, "")]
    [InlineData("other", "", null, "")]
    [InlineData("none", "", null, "")]
    public async Task Its_default_is_the_published_cluster_where_the_application_reaches_it(
        string environment,
        string args,
        string? expected,
        string condition
    )
    {
        var parameter = await PublishAsync(environment, args);
        Assert.Equal(expected, parameter.Default?.GetDefaultValue());
        Assert.StartsWith("Name servers of the RocketMQ cluster that the application", parameter.Description, StringComparison.Ordinal);
        Assert.Contains(condition, parameter.Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calls_after_the_cluster_was_added_count()
    {
        var parameter = await PublishAsync("compose", "", static cluster => cluster.WithNameServers(1));
        Assert.Equal("namesrv-1:9876", parameter.Default?.GetDefaultValue());
    }

    [Fact]
    public async Task Names_that_two_clusters_have_are_no_default()
    {
        var parameter = await PublishAsync("compose", "", before: static builder => builder.AddRocketMQ("other"));
        Assert.Null(parameter.Default);
    }

    [Fact]
    public async Task A_value_of_the_users_wins()
    {
        var parameter = await PublishAsync("compose", "--Parameters:rocketmq-name-servers=10.9.9.9:9876");
        Assert.Equal("10.9.9.9:9876", await parameter.GetValueAsync(TestContext.Current.CancellationToken));
    }

    private static IResource? EnvironmentOf(string kind) => kind switch
    {
        "compose" => new DockerComposeEnvironmentResource(),
        "kubernetes" => new KubernetesEnvironmentResource(),
        "other" => new AzureContainerAppEnvironmentResource(),
        _ => null,
    };

    private async Task<ParameterResource> PublishAsync(
        string environment,
        string args,
        Action<IResourceBuilder<RocketMQClusterResource>>? shape = null,
        Action<IDistributedApplicationBuilder>? before = null
    )
    {
        ParameterResource? parameter = null;
        await Pipeline.RunAsync(Folder.Path, "publish", args.Split(' ', StringSplitOptions.RemoveEmptyEntries), builder =>
        {
            before?.Invoke(builder);
            var cluster = builder.AddRocketMQ("rocketmq");
            shape?.Invoke(cluster);
            if (EnvironmentOf(environment) is { } resource) builder.AddResource(resource);
            parameter = Assert.IsType<ParameterResource>(Assert.Single(cluster.Resource.ConnectionStringExpression.ValueProviders));
        });
        return parameter!;
    }
}
