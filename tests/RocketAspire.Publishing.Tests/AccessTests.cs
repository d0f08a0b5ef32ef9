using System.Text.Json.Nodes;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>Accounts, declarations and differences of a published cluster.</summary>
public sealed class AccessTests : FolderCase
{
    private const string Secret = "a-secret-of-the-test";

    [Theory]
    [MemberData(nameof(Targets))]
    public void Secrets_stand_only_in_private_environment_files(string target)
    {
        foreach (var tag in (string[])["5.5.0", "4.9.8"])
        {
            var summary = Published.To(Folder[tag], ["--publish", .. target.Split(' '), "--image-tag", tag], Protect);
            Assert.DoesNotContain(Secret, summary, StringComparison.Ordinal);
            AssertOnlyInEnvironmentFiles(tag);
        }
    }

    [Theory]
    [MemberData(nameof(Targets))]
    public async Task Hand_written_users_reach_the_broker_only_through_its_private_copy(string target)
    {
        PublishAs(target, static cluster => cluster.WithBrokerSetting("authenticationEnabled", "true")
            .WithBrokerSetting("initAuthenticationUser", """{"username":"admin","password":"first $ecret"}""")
            .WithBrokerSetting("innerClientAuthenticationCredentials", $$"""{"accessKey":"nodes","secretKey":"{{Secret}} two"}"""));
        AssertOnlyInEnvironmentFiles("out");
        var files = Published.Files(Folder["out"]);
        Assert.DoesNotContain(files, static file => file.Text.Contains("$ecret", StringComparison.Ordinal));
        Assert.Contains(files, static file => file.Text.Contains("LocalAuthorizationMetadataProvider", StringComparison.Ordinal));
        if (target != "compose" || !OperatingSystem.IsLinux()) return;

        var (code, output) = await Programs.RunAsync(Folder["out"], null, "sh", "-c",
            ". ./.env; . ./access.sh; write_settings mqbroker conf/broker-a/broker-a.properties b; write_settings mqproxy conf/*.json p");
        Assert.True(code == 0, output);
        Assert.Equal("first $ecret", (string?)JsonNode.Parse(Published.Conf(Folder["out/b"]).Get("initAuthenticationUser")!)!["password"]);
        var account = (string)JsonNode.Parse(File.ReadAllText(Folder["out/p"]))!["innerClientAuthenticationCredentials"]!;
        Assert.Equal(Secret + " two", (string?)JsonNode.Parse(account)!["secretKey"]);
    }

    [Theory]
    [InlineData("5.5.0", "aclEnable", "aclEnable: RocketMQ 5.5.0 has no ACL 1.0 and would serve every client")]
    [InlineData("5.2.0", "authenticationEnabled", "authenticationEnabled: RocketMQ 5.2.0 has no ACL 2.0 and would serve every client")]
    [InlineData("5.3.3", "authenticationEnabled", "broker-a keeps users, and needs a super user")]
    public void A_protection_without_effect_is_refused(string tag, string key, string problem) => Assert.StartsWith(
        problem,
        RefusalOf("compose --image-tag " + tag, cluster => cluster.WithBrokerSetting(key, "true")),
        StringComparison.Ordinal);

    [Fact]
    public void A_group_that_pops_is_refused_for_RocketMQ_4() => Assert.StartsWith(
        "group parcels: RocketMQ 4.9.8 has no pop",
        RefusalOf("compose --image-tag 4.9.8", static cluster => cluster.AddConsumerGroup("parcels").WithPop()),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("5.3.3", "true")]
    [InlineData("4.9.8", "false")]
    public void The_key_pop_of_a_topics_file_reaches_services_and_the_published_file(string tag, string pop)
    {
        var declarations = $"version: 1\ngroups:\n  - name: parcels\n    pop: {pop}\n";
        File.WriteAllText(Folder["given.yml"], declarations);
        var connection = "";

        PublishAs("compose --image-tag " + tag, cluster => connection =
            cluster.WithTopicsFile(Folder["given.yml"]).GetConsumerGroup("parcels").Resource.ConnectionStringExpression.ValueExpression);

        Assert.Contains($"Pop={pop}", connection, StringComparison.Ordinal);
        Assert.Equal(declarations, File.ReadAllText(Folder["out/topics.yml"]));
    }

    [Fact]
    public void The_summary_names_missing_accounts_differences_and_switches()
    {
        var said = PublishAs("compose --image-tag 4.9.8");
        Assert.Contains("NO ACCOUNTS", said, StringComparison.Ordinal);
        Assert.Contains("unlike in development: RocketMQ 4.9.8 has no proxy", said, StringComparison.Ordinal);
        Assert.Contains("the command line and settings: --publish compose, --image-tag 4.9.8", said, StringComparison.Ordinal);
        Assert.DoesNotContain("mqproxy", File.ReadAllText(Folder["out/docker-compose.yml"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Brokers_and_proxy_have_the_features_and_limits_of_development()
    {
        PublishAs("compose", static cluster => cluster.WithBrokerSetting("timerMaxDelaySec", "604800"));
        var conf = Published.Conf(Folder["out/conf/broker-a/broker-a.properties"]);
        Assert.All(
            ["enablePropertyFilter", "recallMessageEnable", "slaveReadEnable", "enableLmq", "enableMultiDispatch"],
            key => Assert.Equal("true", conf.Get(key)));
        Assert.Equal(604_800_000, (long)JsonNode.Parse(File.ReadAllText(Folder["out/conf/rmq-proxy.json"]))!["maxDelayTimeMills"]!);
    }

    [Theory]
    [InlineData("2m-2s-sync --image-tag 5.3.3", false)]
    [InlineData("2m-2s-sync --image-tag 5.5.0", null)]
    [InlineData("single --image-tag 5.3.3", null)]
    public void The_proxy_checks_no_kinds_where_slaves_would_lose_topics_with_a_kind(string cluster, bool? checks)
    {
        var said = PublishAs("compose --topology " + cluster);
        Assert.Equal(checks, (bool?)JsonNode.Parse(File.ReadAllText(Folder["out/conf/rmq-proxy.json"]))!["enableTopicMessageTypeCheck"]);
        Assert.Equal(checks == false, said.Contains("can't copy kinds", StringComparison.Ordinal));
    }

    [Fact]
    public void The_declarations_are_one_file()
    {
        PublishAs("compose", static cluster => cluster.AddConsumerGroup("parcels").WithMaxRetries(5)
            .WithSubscription(cluster.AddTopic("orders", "Orders").WithQueues(8).WithKind(TopicKind.Fifo), "paid"));
        Assert.Equal(
            """
            version: 1
            topics:
              - name: Orders
                queues: 8
                kind: fifo
            groups:
              - name: parcels
                maxRetries: 5
                subscriptions:
                  - topic: Orders
                    tags: paid

            """.ReplaceLineEndings("\n"),
            File.ReadAllText(Folder["out/topics.yml"]));
    }

    internal static void Protect(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var app = cluster.ApplicationBuilder;
        app.Configuration["Parameters:rocketmq-nodes-secret"] = app.Configuration["Parameters:rocketmq-service-shop-secret"] = Secret;
        app.AddExecutable("shop", "shop", ".").WithReference(cluster.WithAuthentication().AddTopic("orders"));
    }

    private void AssertOnlyInEnvironmentFiles(string folder)
    {
        var holders = Published.Files(Folder[folder]).Where(static file => file.Text.Contains(Secret, StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(holders);
        foreach (var (path, _) in holders)
        {
            Assert.EndsWith(".env", path, StringComparison.Ordinal);
            if (!OperatingSystem.IsWindows())
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder[$"{folder}/{path}"]));
        }
    }
}
