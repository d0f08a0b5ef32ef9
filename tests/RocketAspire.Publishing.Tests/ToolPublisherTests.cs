using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Production;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Publishing.Tests.Renewal;

namespace RocketAspire.Publishing.Tests;

/// <summary>What <c>rocketmq publish</c> makes of a topics file, of its own folder, and of an AppHost's.</summary>
public sealed class ToolPublisherTests : FolderCase
{
    private const string Billing = "ROCKETMQ_BILLING_SECRET";

    private const string Declarations =
        """
        topics:
          - name: Orders
        accounts:
          - name: nodes-12345678
            administrator: true
          - name: billing
            permissions:
              - { resource: "Topic:*", actions: [Pub] }
              - { resource: "Topic:Wages", actions: [All], deny: true }
              - { resource: "Group:bills", actions: [Sub] }
        """;

    private static readonly string[] OfAppHost = ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2"];

    private readonly Dictionary<string, string> _environment = [];

    private IReadOnlyDictionary<string, string> Secrets => FormerFolder.Open(Out).Secrets;

    [Fact]
    public void It_creates_the_usual_accounts_and_those_of_the_file_and_keeps_all_without_the_file()
    {
        Publish(Declarations);
        var files = Published.Files(Out);

        Assert.Equal(
            ["ROCKETMQ_NODES_KEY", "ROCKETMQ_NODES_SECRET", "ROCKETMQ_ADMINISTRATOR_SECRET", "ROCKETMQ_APPLICATION_SECRET", Billing],
            Secrets.Keys);
        Assert.Equal(5, Secrets.Values.Distinct().Count());
        Assert.Contains("allow 'billing' 'All' 'Topic:Wages' 'Deny' ''\n", File.ReadAllText(Folder["out/10.0.0.1/setup.sh"]));
        Assert.Contains("nothing changes", Publish(null));
        Assert.Equal(files, Published.Files(Out));
    }

    [Fact]
    public void Only_the_set_up_of_an_AppHost_deletes_accounts_with_the_name_of_a_service()
    {
        Publish("accounts: [{ name: service-billing }]");

        Assert.Contains("the brokers keep it until you run rocketmq account delete service-billing", Publish("accounts: []"));
        Assert.EndsWith("set_up 'nodes-'\n", File.ReadAllText(Folder["out/10.0.0.1/setup.sh"]));

        Published.To(Out, OfAppHost);
        Assert.EndsWith("set_up 'nodes-|service-'\n", File.ReadAllText(Folder["out/10.0.0.1/setup.sh"]));
    }

    [Fact]
    public void A_cluster_with_accounts_has_a_set_up_on_each_release()
    {
        Publish(null, "image-tag=4.9.8");

        Assert.EndsWith("set_up\n", File.ReadAllText(Folder["out/10.0.0.1/setup.sh"]));
    }

    [Fact]
    public void An_early_release_gets_the_permissions_in_its_file()
    {
        Publish(Declarations, "image-tag=4.9.8");

        Assert.EndsWith(
            $"  - accessKey: billing\n    secretKey: \"${{{Billing}}}\"\n    admin: false\n    defaultTopicPerm: PUB\n"
            + "    defaultGroupPerm: DENY\n    topicPerms:\n      - \"Wages=DENY\"\n    groupPerms:\n      - \"bills=SUB\"\n",
            File.ReadAllText(Folder["out/10.0.0.1/conf/plain_acl.yml"]));
    }

    [Fact]
    public void An_account_goes_only_with_a_list_that_lacks_it()
    {
        Publish(Declarations);

        Publish("topics: [{ name: Orders }]");
        Assert.Contains(Billing, Secrets.Keys);

        Assert.Contains("removes the account billing; the brokers keep it until", Publish("accounts: []"));
        Assert.DoesNotContain(Billing, Secrets.Keys);
    }

    [Fact]
    public void A_checkout_without_the_secrets_needs_each_of_them_in_the_environment()
    {
        Publish(Declarations);
        var secrets = Secrets;
        foreach (var file in Directory.GetFiles(Out, "secrets.env", SearchOption.AllDirectories)) File.Delete(file);
        foreach (var account in (string[])["NODES", "ADMINISTRATOR", "APPLICATION"])
            _environment["ROCKETMQ_SECRET_OF_" + account] = secrets[$"ROCKETMQ_{account}_SECRET"];

        Assert.Matches($"lacks {Billing}, .* or set ROCKETMQ_SECRET_OF_BILLING", Refusal(null));
        _environment["ROCKETMQ_SECRET_OF_BILLING"] = "short";
        Assert.StartsWith("ROCKETMQ_SECRET_OF_BILLING: a secret needs", Refusal(null));
        _environment["ROCKETMQ_SECRET_OF_BILLING"] = secrets[Billing];
        Publish(null);

        Assert.Equal(secrets, Secrets);
    }

    [Theory]
    [InlineData("{ name: \"a'b\" }", "5.5.0", "only letters, digits")]
    [InlineData("{ name: billing, permissions: [{ resource: 'Topic:$(id)', actions: [Pub] }] }", "4.9.8", "is not allowed")]
    [InlineData("{ name: billing, permissions: [{ resource: 'Topic:a*', actions: [Pub] }] }", "4.9.8", "only for whole names")]
    [InlineData("{ name: billing, permissions: [{ resource: 'Topic:a', actions: [Pub], from: [x y] }] }", "5.5.0", "write an address")]
    [InlineData("{ name: shop }", "4.9.8", "7 characters")]
    [InlineData("{ name: bill-ing }, { name: bill_ing }", "5.5.0", "rename this one")]
    [InlineData("{ name: nodes }", "5.5.0", "rename this one")]
    public void An_account_that_cannot_be_published_as_it_is_listed_is_refused(string accounts, string release, string reason)
    {
        Assert.Contains(reason, Refusal($"accounts: [{accounts}]", "image-tag=" + release));
        Assert.False(Directory.Exists(Out));
    }

    [Fact]
    public void An_AppHost_takes_the_folder_over_with_its_accounts_and_the_tool_then_stays_out()
    {
        Publish(Declarations);
        var secrets = Secrets;

        Published.To(Out, OfAppHost);
        Published.To(Out, OfAppHost);

        Assert.Equal(secrets, Secrets);
        Assert.Contains("Topic:Wages", File.ReadAllText(Folder["out/topics.yml"]));
        Assert.Contains("an AppHost has published this folder", Refusal(null));
    }

    [Fact]
    public void A_takeover_neither_widens_the_shared_account_nor_deletes_that_of_an_unknown_service()
    {
        const string Limited = "{ name: application, permissions: [{ resource: 'Topic:Orders', actions: [Pub] }] }";
        Publish($"accounts: [{Limited}, {{ name: service-billing }}]");
        var refusal = Assert.Throws<RocketMQSettingException>(() => Published.To(Out, OfAppHost));
        Assert.StartsWith("account service-billing: the AppHost has no such service", refusal.Message);

        Publish($"accounts: [{Limited}]");
        Published.To(Out, OfAppHost);
        Published.To(Out, OfAppHost);

        var rules = File.ReadLines(Folder["out/10.0.0.1/setup.sh"])
            .Where(static line => line.StartsWith("allow '", StringComparison.Ordinal));
        Assert.Equal(["allow 'application' 'Pub' 'Topic:Orders'"], rules);
    }

    [Theory]
    [InlineData("fileReservedTime", "720", false)]
    [InlineData("maxMessageSize", "65536", false)]
    [InlineData("enableAutoInSyncReplicas", "true", true)]
    public void A_folder_of_0_5_0_is_an_AppHosts_if_it_has_a_setting_that_the_tool_never_wrote(string key, string value, bool isOfTool)
    {
        var earlier = new PlanPublisher(Out, "hosts");
        earlier.Publish(PlanPublisher.Usual with { Settings = [new(null, key, value)] });
        earlier.EditRecord("# Published by: AppHost\n", "");

        if (isOfTool) Assert.Contains("NO ACCOUNTS", Publish(null));
        else Assert.Contains($"has settings of an AppHost ({key})", Refusal(null));
    }

    private string Refusal(string? topics, params string[] switches) =>
        Assert.Throws<RocketMQSettingException>(() => Publish(topics, switches)).Message;

    private string Publish(string? topics, params string[] switches)
    {
        string[] all = ["publish=hosts", "output-path=" + Out, "hosts=10.0.0.1,10.0.0.2", .. switches];
        var given = all.Select(static one => one.Split('=', 2)).Select(static pair => new GivenSetting(pair[0], "--" + pair[0], pair[1]));
        if (topics is not null) File.WriteAllText(Folder["topics.yml"], topics);
        var declared = topics is null ? null : TopicsFile.Read(Folder["topics.yml"], "topics.yml");
        var request = PublishRequest.From(RocketMQSettings.Read([.. given]))!;
        var publisher = new ToolPublisher(request, PlanPublisher.Usual, declared, _environment.GetValueOrDefault);
        var said = new StringWriter();
        PublishedOutput.Write(Out, Out, [("rocketmq", publisher.Into)], said);
        return said.ToString();
    }
}
