using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Publishing.Tests;

/// <summary>Which publishes of an AppHost have accounts.</summary>
public sealed class ClosedByDefaultTests : FolderCase
{
    private const string Hosts = "hosts --hosts 10.0.0.1,10.0.0.2";

    public static TheoryData<string> Reached => [Hosts, "kubernetes", "compose --host 10.0.0.1"];

    private FormerFolder Output => FormerFolder.Open(Folder["out"]);

    private IEnumerable<bool> Closed => Output.Record!.Active.Where(static node => !node.IsNameServer)
        .Select(static node => node.Broker!.HasUsers || node.Settings.Get("aclEnable") == "true").Distinct();

    [Theory]
    [MemberData(nameof(Reached))]
    public void A_new_cluster_that_others_reach_has_accounts_and_keeps_their_secrets(string target)
    {
        var summary = PublishAs(target, WithShop);
        var files = Published.Files(Folder["out"]);

        Assert.Equal([true], Closed);
        Assert.Contains("account service-shop (ROCKETMQ_SERVICE_SHOP_SECRET): may send to Refunds, and consume Orders as parcels", summary);
        Assert.Matches(@"(?s)secrets are in \S*\.env.*connect a service with NameServers=.*WithAuthentication\(\) in an AppHost", summary);
        Assert.DoesNotContain(Output.Secrets["ROCKETMQ_SERVICE_SHOP_SECRET"], summary);
        Assert.Contains("nothing changes", PublishAs(target, WithShop));
        Assert.Equal(files, Published.Files(Folder["out"]));
    }

    [Theory]
    [MemberData(nameof(Reached))]
    public void An_open_cluster_needs_the_switch_or_the_call_once_and_stays_open(string target)
    {
        Assert.Contains("NO ACCOUNTS", PublishAs(target, static cluster => cluster.WithAuthentication().PublishWithoutAccounts()));
        Assert.Contains("nothing changes", PublishAs(target));
        Assert.Equal([false], Closed);
        Assert.Empty(Output.Secrets);

        Assert.Contains("plan an outage", PublishAs(target + " --accounts true"));
        Assert.Equal([true], Closed);
    }

    [Theory]
    [InlineData("compose")]
    [InlineData(Hosts)]
    [InlineData(Hosts + " --image-tag 4.9.8")]
    public void Accounts_stay_without_the_call_and_go_only_with_the_switch(string target)
    {
        PublishAs(target, static cluster => WithShop(cluster.WithAuthentication()));
        var secrets = Output.Secrets;

        Assert.Contains("nothing changes", PublishAs(target, WithShop));
        Assert.Equal(secrets, Output.Secrets);

        Assert.Contains("ALL ACCOUNTS ARE REMOVED", PublishAs(target + " --accounts false", WithShop));
        PublishAs(target, WithShop);
        Assert.Equal([false], Closed);
        // The restart that opens the brokers still needs it.
        Assert.Equal(secrets[PublishedSecrets.SecretVariable], Output.Secrets[PublishedSecrets.FormerSecretVariable]);
    }

    [Fact]
    public void A_Compose_cluster_on_loopback_is_open_until_its_user_decides_for_other_machines()
    {
        PublishAs("compose");
        Assert.Equal([false], Closed);

        Assert.Contains("other machines would reach broker-a, ", RefusalOf("compose --host 10.0.0.1"));
        PublishAs("compose --host 10.0.0.1 --accounts false");
        Assert.Contains("nothing changes", PublishAs("compose --host 10.0.0.1"));
    }

    [Fact]
    public void Only_the_loopback_address_closes_a_Compose_cluster_to_other_machines()
    {
        PublishAs("compose --host 10.0.0.1");

        Assert.Contains("pass --host 10.0.0.1 again", RefusalOf("compose"));
        Assert.Contains("ports are open only on 127.0.0.1", PublishAs("compose --host 127.0.0.1"));
        Assert.Contains("nothing changes", PublishAs("compose"));
    }

    [Fact]
    public void An_own_address_of_the_brokers_does_not_hide_a_forgotten_host()
    {
        PublishAs("compose", OwnAddress);
        PublishAs("compose --host 10.0.0.1 --accounts true", OwnAddress);

        Assert.Contains("pass --host 10.0.0.1 again", RefusalOf("compose", OwnAddress));

        static void OwnAddress(IResourceBuilder<RocketMQClusterResource> cluster) => cluster.WithBrokerSetting("brokerIP1", "10.0.0.1");
    }

    [Fact]
    public void Accounts_of_own_settings_get_no_others_and_do_not_vanish_with_their_lines()
    {
        const string Target = Hosts + " --image-tag 4.9.8";
        Assert.Contains("reach broker-a-s, broker-b, broker-b-s without", RefusalOf(Target, Own("broker-a")));

        PublishAs(Target, Own(null));
        Assert.Empty(Output.Secrets);

        Assert.Contains("demands accounts, and broker-a, ", RefusalOf(Target));
        Assert.Contains("aclEnable: the cluster's generated accounts set it", RefusalOf(Target + " --accounts true", Own(null)));
        Assert.Contains("gives administrator, application the secrets of this folder", PublishAs(Target + " --accounts true"));

        static Action<IResourceBuilder<RocketMQClusterResource>> Own(string? node) =>
            one => one.WithBrokerSetting("aclEnable", "true", node);
    }

    [Theory]
    [InlineData("--proxy false")]
    [InlineData("--accounts false")]
    [InlineData("--image-tag 5.5.0")]
    public void A_release_whose_proxy_would_withhold_messages_is_refused_with_choices_that_work(string choice)
    {
        const string Target = Hosts + " --image-tag 5.3.3";
        Assert.Matches("gRPC consumers no messages.*--image-tag.*--proxy false.*--accounts false", RefusalOf(Target));

        Assert.DoesNotContain("gRPC consumers get no messages", PublishAs($"{Target} {choice}"));
    }

    [Theory]
    [InlineData("--image-tag 5.5.0")]
    [InlineData("--accounts false")]
    [InlineData("--topology 2m-noslave")]
    public void Replicas_that_would_copy_no_offsets_behind_the_gateway_of_Compose_are_refused(string choice)
    {
        const string Target = "compose --host 10.0.0.1 --image-tag 4.9.8";
        Assert.Matches("copy no consumer offsets.*--image-tag.*--host.*--accounts false", RefusalOf(Target));

        Assert.Contains("is written", PublishAs($"{Target} {choice}"));
    }

    [Fact]
    public void A_cluster_that_has_such_a_proxy_already_can_be_published_again()
    {
        PublishAs(Hosts);

        Assert.Contains("gRPC consumers get no messages", PublishAs(Hosts + " --image-tag 5.3.3"));
    }

    [Fact]
    public void Authorization_without_authentication_closes_nothing()
    {
        var refusal = RefusalOf(Hosts, static cluster => cluster.WithBrokerSetting("authorizationEnabled", "true")
            .WithBrokerSetting("initAuthenticationUser", """{"username":"admin","password":"a-secret-of-the-test"}"""));

        Assert.Contains("without an account", refusal);
    }

    [Fact]
    public void The_switch_for_all_clusters_opens_none_that_has_accounts()
    {
        PublishAs(Hosts, WithSecond);

        Assert.Contains("applies to all clusters, and would open rocketmq", RefusalOf(Hosts + " --accounts false", WithSecond));
        PublishAs(Hosts + " --RocketMQ:audit:Accounts=false", WithSecond);

        Assert.Contains(PublishedSecrets.SecretVariable, FormerFolder.Open(Folder["out/rocketmq"]).Secrets.Keys);
        Assert.DoesNotContain(PublishedSecrets.SecretVariable, FormerFolder.Open(Folder["out/audit"]).Secrets.Keys);

        static void WithSecond(IResourceBuilder<RocketMQClusterResource> cluster) => cluster.ApplicationBuilder.AddRocketMQ("audit");
    }

    [Fact]
    public void A_renamed_cluster_keeps_the_secrets_of_its_clients_or_asks_for_them()
    {
        PublishAs(Hosts);
        var secrets = Output.Secrets;
        var files = Directory.GetFiles(Folder["out"], "secrets.env", SearchOption.AllDirectories);
        var text = File.ReadAllText(files[0]);
        foreach (var file in files) File.Delete(file);

        var ofNodes = "--Parameters:messaging-nodes-secret=" + secrets[PublishedSecrets.SecretVariable];
        var refusal = Assert.Throws<RocketMQSettingException>(() => PublishRenamed(ofNodes));
        Assert.Contains("Parameters__messaging_administrator_secret, Parameters__messaging_application_secret", refusal.Message);

        File.WriteAllText(Folder["out/secrets.env"], text);
        PublishRenamed();
        Assert.Equal(secrets["ROCKETMQ_APPLICATION_SECRET"], Output.Secrets["MESSAGING_APPLICATION_SECRET"]);

        void PublishRenamed(params string[] switches)
        {
            var builder = DistributedApplicationTestingBuilder.Create(["--publish", "hosts", "--output-path", Folder["out"], .. switches]);
            builder.AddRocketMQ("messaging");
            PublishCommand.Run(builder, static path => path, TextWriter.Null);
        }
    }

    private static void WithShop(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var parcels = cluster.AddConsumerGroup("parcels").WithSubscription(cluster.AddTopic("orders", "Orders"));
        var shop = cluster.ApplicationBuilder.AddExecutable("shop", "shop", ".");
        shop.WithReference(cluster.AddTopic("refunds", "Refunds")).WithReference(parcels);
    }
}
