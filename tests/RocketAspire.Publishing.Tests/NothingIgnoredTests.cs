using System.Reflection;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Publishing.Tests.Renewal;

namespace RocketAspire.Publishing.Tests;

/// <summary>Each switch, fluent call and setting changes the published files, is named in the summary as local, or is refused.</summary>
public sealed class NothingIgnoredTests : FolderCase
{
    private static readonly Dictionary<string, string> Values = new()
    {
        ["topology"] = "2m-2s-async",
        ["engine"] = "container",
        ["behave-like"] = "5.3",
        ["data-path"] = "data",
        ["host"] = "10.0.0.9",
        ["port-offset"] = "10",
        ["name-servers"] = "3",
        ["hosts"] = "10.0.0.3,10.0.0.4",
        ["node-hosts"] = "broker-a=10.0.0.2",
        ["replace-host"] = "10.0.0.9=10.0.0.2",
        ["accounts"] = "true",
        ["drained"] = "broker-x",
        ["compose-project"] = "shop",
        ["kubernetes-namespace"] = "staging",
        ["shared-machines"] = "true",
        ["claim-size"] = "50Gi",
        ["claim-class"] = "fast",
        ["proxy-address"] = "mq.example.com",
        ["broker-cpus"] = "7",
        ["ready-seconds"] = "9",
        ["console"] = "false",
        ["dashboard"] = "false",
        ["proxy"] = "false",
        ["telemetry"] = "true",
        ["volumes"] = "true",
        ["offsets-repair"] = "false",
        ["heap"] = "-Xmx3g",
        ["container-engine"] = "podman",
        ["image"] = "own/rocketmq",
        ["image-tag"] = "4.9.8",
        ["image-registry"] = "registry.example.com",
        ["network"] = "host",
    };

    private static readonly Dictionary<string, Action<IResourceBuilder<RocketMQClusterResource>>> Calls = new()
    {
        ["WithTopology"] = static one => one.WithTopology("2m-2s-async"),
        ["WithNameServers"] = static one => one.WithNameServers(3),
        ["WithMasterSlave"] = static one => one.WithMasterSlave(3, 1, Replication.Sync),
        ["WithMasterSlaveGroup"] = static one => one.WithMasterSlaveGroup("own", 2, Replication.Sync),
        ["WithDLedger"] = static one => one.WithDLedger("raft", 3),
        ["WithController"] = static one => one.WithController("led", 3).WithRelease("5.5.0"),
        ["WithBrokerSetting"] = static one => one.WithBrokerSetting("fileReservedTime", "7"),
        ["WithHostPort"] = static one => one.WithHostPort("broker-a", 20911).WithHostPort("broker-a-s", 20911),
        ["WithAuthentication"] = static one => one.WithAuthentication(),
        ["WithoutAutoCreation"] = static one => one.WithoutAutoCreation(),
        ["WithDataPath"] = static one => one.WithDataPath("data"),
        ["WithDataVolume"] = static one => one.WithDataVolume("data"),
        ["WithDataBindMount"] = static one => one.WithDataBindMount("data"),
        ["WithProxyRemoting"] = static one => one.WithProxyRemoting(9000),
        ["RunAsContainer"] = static one => one.RunAsContainer(tag: "4.9.8"),
        ["RunAsDistribution"] = static one => one.RunAsDistribution(),
        ["BehaveLike"] = static one => one.BehaveLike("4.9"),
        ["WithConsole"] = static one => one.WithConsole(false),
        ["WithProxy"] = static one => one.WithProxy(false),
        ["WithApacheDashboard"] = static one => one.WithApacheDashboard(false),
        ["WithRelease"] = static one => one.WithRelease("4.9.8"),
        ["PublishOnHost"] = static one => one.PublishOnHost("broker-a", "10.0.0.2"),
        ["PublishWithResources"] = static one => one.PublishWithResources(brokerCpus: 7),
        ["AddTopic"] = static one => one.AddTopic("orders"),
        ["AddConsumerGroup"] = static one => one.AddConsumerGroup("parcels"),
    };

    /// <summary>Other tests cover these: they choose the output, read the plan, or replace the cluster by an existing one.</summary>
    private static readonly string[] Elsewhere =
    [
        "publish", "output-path", "topics", "PublishAs", "WithTopicsFile", "GetTopic", "GetConsumerGroup", "WithSample", "AsExisting",
        "RunAsExisting", "PublishAsExisting", "WithExistingProxy", "WithExistingTls", "WithoutDeployment", "PublishWithoutAccounts",
    ];

    private int _count;

    private static IEnumerable<ClusterOption> Switches => ClusterOptions.All.Where(static option => !Elsewhere.Contains(option.Name));

    [Fact]
    public void The_table_has_each_call_on_a_cluster() => Assert.Empty(
        typeof(RocketMQBuilderExtensions).Assembly.GetExportedTypes()
            .SelectMany(static type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Where(static call => call.GetParameters().FirstOrDefault()?.ParameterType == typeof(IResourceBuilder<RocketMQClusterResource>))
            .Select(static call => call.Name).Except(Calls.Keys).Except(Elsewhere));

    /// <summary>A wrong value is refused with the name of its switch too, which would hide that the switch is ignored.</summary>
    [Fact]
    public void The_table_has_a_valid_value_for_each_switch()
    {
        Assert.All(Switches, static option => option.Parse(new(option.Name, "--" + option.Name, ValueOf(option))));
        Assert.Empty(Values.Keys.Except(Switches.Select(static option => option.Name)));
    }

    [Theory]
    [InlineData("compose")]
    public void Each_switch_and_call_has_an_effect_or_is_named(string kind)
    {
        // With accounts, each folder would differ by its secrets.
        string[] open = kind == "compose" ? [] : ["--accounts", "false"];
        var usual = Publish(kind, open, null).Files;
        foreach (var option in Switches) Check("--" + option.Name, [.. open, "--" + option.Name, ValueOf(option)], null);
        foreach (var (name, call) in Calls) Check(name, name == "WithAuthentication" ? [] : open, call);

        void Check(string name, string[] switches, Action<IResourceBuilder<RocketMQClusterResource>>? call)
        {
            try
            {
                var (files, summary) = Publish(kind, switches, call);
                var isNamed = summary.Split('\n').Any(line => line.Contains("local only") && line.Contains(name));
                Assert.True(isNamed == files.SequenceEqual(usual),
                    $"{name} is {(isNamed ? "named as local, and has an effect" : "ignored")}");
            }
            catch (RocketMQSettingException e)
            {
                Assert.True(call is null && e.Message.Contains(name), $"{name}: {e.Message}");
                Assert.False(e.Message.Contains("is not allowed"), $"{name} needs a valid value in {nameof(Values)}: {e.Message}");
            }
        }
    }

    [Theory]
    [InlineData("commitLogSizeLimit", "1000000", "local only, because RocketMQ 4.9.8 doesn't read them: commitLogSizeLimit")]
    [InlineData("timerMaxDelaySec", "60", "local only, because RocketMQ 4.9.8 doesn't read them: timerMaxDelaySec")]
    [InlineData("aKeyOfTomorrow", "1", "no known release reads aKeyOfTomorrow")]
    public void A_setting_that_the_release_ignores_is_named(string key, string value, string words) => Assert.Contains(
        words, new PlanPublisher(Folder["out"], "compose")
            .Publish(PlanPublisher.Usual with { Settings = [new(null, key, value)] }, "image-tag=4.9.8"));

    [Fact]
    public void A_store_outside_the_volume_is_refused() => Assert.Contains("outside the volume", new PlanPublisher(Folder.Path, "compose")
        .Refusal(PlanPublisher.Usual with { Settings = [new(null, "storePathRootDir", "/srv/store")] }));

    [Fact]
    public void The_summary_warns_of_a_release_that_is_untested_not_tried_or_defective()
    {
        var summary = Publish(
            "compose", ["--offsets-repair", "false"], static one => one.BehaveLike("4.9").AddConsumerGroup("mails").WithPop()).Summary;
        Assert.Contains("not with 5.4.0", Publish("compose", [], static one => one.WithRelease("5.4.0")).Summary);
        Assert.Contains("runs of the AppHost use RocketMQ 4.9 (BehaveLike)", summary);
        Assert.Contains("issue 10284", summary);
        Assert.Contains(
            "RocketMQ 5.5.0 with Lite topics: A group that hasn't read",
            Publish("compose", [], static one => one.AddTopic("Chats").WithKind(Client.TopicKind.Lite)).Summary);

        Assert.DoesNotContain("WARNING", Publish("compose", [], static one => one.RunAsContainer().WithRelease("5.3.3")).Summary);
    }

    [Theory]
    [InlineData("compose", "docker-compose.yml")]
    [InlineData("kubernetes", "dashboard.yaml")]
    public void With_accounts_the_dashboard_demands_the_administrators_password(string kind, string file)
    {
        var text = Publish(kind, [], static one => one.WithAuthentication()).Files.Single(one => one.Path == file).Text;
        Assert.Contains("ROCKETMQ_CONFIG_LOGINREQUIRED", text);
        Assert.Matches(@"administrator=\$+ROCKETMQ_ADMINISTRATOR_SECRET,1", text);
    }

    private static string ValueOf(ClusterOption option)
    {
        if (option.IsFlag) return "true";
        Assert.True(Values.ContainsKey(option.Name), $"--{option.Name} needs a valid value in {nameof(Values)}");
        return Values[option.Name];
    }

    /// <summary>The READMEs and the record repeat the settings, also those that deploy nothing.</summary>
    private (List<(string Path, string Text)> Files, string Summary) Publish(
        string kind, string[] switches, Action<IResourceBuilder<RocketMQClusterResource>>? call)
    {
        var folder = Folder[$"{_count++}/out"];
        string[] hosts = kind == "hosts" ? ["--hosts", "10.0.0.1,10.0.0.2,10.0.0.3"] : [];
        var summary = Published.To(folder, ["--publish", kind, .. hosts, .. switches], call);
        return ([.. Published.Files(folder)
            .Where(static file => Path.GetExtension(file.Path) != ".md" && file.Path != "rocketmq-record.yml")],
            summary);
    }
}
