using RocketAspire.Hosting.Connections;
using static RocketAspire.Hosting.Tests.TestModel;

namespace RocketAspire.Hosting.Tests;

public sealed class AccountTests
{
    [Fact]
    public void A_service_gets_one_account_for_all_its_references() => Model(["--host=192.0.2.7", "--name-servers=1"], cluster =>
    {
        var (app, orders) = (cluster.ApplicationBuilder, cluster.WithAuthentication().AddTopic("orders", "Orders"));
        var parcels = cluster.AddConsumerGroup("parcels").WithSubscription(cluster.AddTopic("payments"));
        var shop = app.AddExecutable("shop", "shop", "/").WithReference(orders, "out").WithReference(parcels)
            .WithEnvironment("PASSWORD", orders.Resource.GetConnectionProperty("SecretKey"))
            .WithEnvironment("NESTED", ReferenceExpression.Create($"{{{orders}}} {parcels.Resource.ConnectionStringExpression}"));
        app.Configuration["Parameters:rocketmq-service-shop-secret"] = "shop-secret";

        ClusterBuilder.Of(cluster).Complete();
        ServiceConnections.Adapt(app, cluster.Resource);

        var variables = VariablesOf(shop);
        Assert.Contains("OUT_ACCESSKEY=service-shop", variables);
        Assert.Contains(variables, static line => line.StartsWith("NESTED={NameServers=", StringComparison.Ordinal));
        Assert.Equal(6, variables.Count(static line => line.Contains("shop-secret", StringComparison.Ordinal)));
        Assert.DoesNotContain(variables, static line => line.Contains("application", StringComparison.Ordinal));
        Assert.Equal(
            ["Topic:Orders Pub Get", "Topic:RMQ_SYS_TRACE_TOPIC Pub Get", "Topic:payments Sub Get", "Group:parcels Sub Get",
                "Group:CLIENT_INNER_PRODUCER Sub Get", "Group:parcels+payments Sub Get", "Group:parcels_payments Sub Get"],
            cluster.Resource.Topology!.Access!.Accounts[^1].Policies.Select(static p => $"{p.Resource} {string.Join(' ', p.Actions)}"));
        Assert.All(app.Resources.OfType<ParameterResource>(), static parameter => Assert.True(parameter.Secret));
    }, ("RocketMQ:PortOffset", "0"));

    [Fact]
    public void The_AppHost_names_each_difference_between_the_rights_and_the_connection_strings_of_a_service() => Model([], cluster =>
    {
        var (app, orders, payments) = (cluster.ApplicationBuilder, cluster.AddTopic("orders"), cluster.AddTopic("payments").Resource);
        var shop = app.AddExecutable("shop", "shop", "/").WithReference(orders);
        object[] referred = [new ConnectionStringReference(orders.Resource, optional: false), "text"];
        Assert.Empty(Differences(referred));
        Assert.All((object[])[payments, payments.ConnectionStringExpression, ReferenceExpression.Create($"x {payments}")], value =>
            Assert.Contains("add WithReference(payments)", Assert.Single(Differences([.. referred, value])), StringComparison.Ordinal));

        shop.WithReferenceRelationship(cluster);
        Assert.Contains("remove WithReferenceRelationship(rocketmq)", Assert.Single(Differences(referred)), StringComparison.Ordinal);
        Assert.Empty(Differences([.. referred, payments, cluster.Resource]));

        List<string> Differences(object[] values) => [.. ServiceConnections.DifferencesOf(shop.Resource, cluster.Resource, values, true)];
    });

    [Theory]
    [InlineData("5.3", "authenticationEnabled")]
    [InlineData("4.9", "aclEnable")]
    public void Brokers_get_the_access_control_of_their_release(string release, string key) => Model([], cluster =>
    {
        ClusterBuilder.Of(cluster.WithAuthentication().BehaveLike(release)).Complete();
        Assert.All(cluster.Resource.Topology!.Brokers, broker => Assert.Equal("true", broker.Conf.Get(key)));
    });

    [Theory]
    [InlineData("short", null, "Parameters:rocketmq-application-secret: a secret needs 8 characters or more")]
    [InlineData("has\"a-quote", null, "Parameters:rocketmq-application-secret: a secret needs")]
    [InlineData("a-good-secret", "authorizationEnabled", "authorizationEnabled: WithAuthentication sets it")]
    public void What_would_weaken_or_break_the_accounts_fails_the_cluster(string secret, string? key, string problem) =>
        Model([], cluster =>
    {
        if (key is not null) cluster.WithBrokerSetting(key, "false");
        ClusterBuilder.Of(cluster.WithAuthentication()).Complete();
        Assert.StartsWith(problem, ClusterBuilder.Of(cluster).Problem!.Message, StringComparison.Ordinal);
    }, ("Parameters:rocketmq-application-secret", secret));

    [Fact]
    public void A_parameter_gives_a_setting_in_the_order_of_the_calls() => Model([], cluster =>
    {
        var hours = cluster.ApplicationBuilder.AddParameter("hours", "7");
        cluster.WithBrokerSetting("fileReservedTime", "1").WithBrokerSetting("fileReservedTime", hours)
            .WithBrokerSetting("defaultTopicQueueNums", hours).WithBrokerSetting("defaultTopicQueueNums", "2");
        ClusterBuilder.Of(cluster).Complete();
        var conf = cluster.Resource.Topology!.Brokers[0].Conf;
        Assert.Equal(("7", "2"), (conf.Get("fileReservedTime"), conf.Get("defaultTopicQueueNums")));
    });

    [Fact]
    public void A_parameter_without_a_value_fails_only_the_cluster() => Model([], cluster =>
    {
        ClusterBuilder.Of(cluster.WithBrokerSetting("fileReservedTime", cluster.ApplicationBuilder.AddParameter("hours"))).Complete();
        Assert.Contains("Parameters:hours", ClusterBuilder.Of(cluster).Problem!.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void The_secret_of_hand_written_settings_reaches_the_proxy_as_a_secret_parameter() => Model([], cluster =>
    {
        cluster.WithBrokerSetting("authenticationEnabled", "true")
            .WithBrokerSetting("innerClientAuthenticationCredentials", """{"accessKey":"nodes","secretKey":"a secret"}""");
        ClusterBuilder.Of(cluster).Complete();
        Assert.True(Assert.IsType<ParameterResource>(Assert.Single(cluster.Resource.ToolAccount!.Secret.ValueProviders)).Secret);
    });
}
