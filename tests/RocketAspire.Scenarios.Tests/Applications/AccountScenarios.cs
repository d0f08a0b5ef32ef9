using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Administration;
using RocketAspire.Scenarios.Tests.Consumers;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

/// <summary>Clients of a cluster with accounts: ACL 1.0 before 5.0, and ACL 2.0 from then on.</summary>
internal static class AccountScenarios
{
    [Scenario(Setup.Switched)]
    public static Task<string> A_send_without_an_account_fails(Scenario scenario) => RefusedSendAsync(scenario, null);

    [Scenario(Setup.Switched)]
    public static Task<string> A_send_with_a_wrong_secret_fails(Scenario scenario) =>
        RefusedSendAsync(scenario, scenario.Cluster.Options.Credentials! with { SecretKey = "a wrong secret" });

    [Scenario]
    public static Task<string> A_cluster_without_accounts_accepts_signed_requests(Scenario scenario) =>
        ConnectionScenarios.RoundTripAsync(scenario, static options => options with
        {
            Credentials = options.Credentials ?? new("unknown-account", "unknown-secret"),
        });

    [Scenario(Setup.Switched)]
    public static async Task<string> A_provider_supplies_the_account(Scenario scenario)
    {
        var account = scenario.Cluster.Options.Credentials!;
        var shared = scenario.Cluster.Options with { NameServers = [scenario.NameServers], Credentials = null };
        var client = scenario.Keep(new RocketMQClient(shared with { CredentialsProvider = _ => new(account) }));
        return await ConnectionScenarios.RoundTripAsync(scenario, options => options is RocketMQProducerOptions
            ? options with { Credentials = null, CredentialsProvider = _ => new(account) }
            : options with { Client = client });
    }

    /// <summary>The account may use only one of two groups, whose consumers share the service's connections.</summary>
    [Scenario(Setup.Switched)]
    public static async Task<string> A_forbidden_consumer_is_unhealthy_and_the_others_go_on(Scenario scenario)
    {
        var (topic, secret) = (await scenario.TopicAsync(), await scenario.TopicAsync());
        var (group, forbidden) = (await scenario.GroupAsync(), await scenario.GroupAsync());
        var account = await AccountAsync(scenario, topic, group);
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.Configuration["Aspire:RocketMQ:Client:AccessKey"] = account.AccessKey;
            builder.Configuration["Aspire:RocketMQ:Client:SecretKey"] = account.SecretKey;
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings => Service.Subscribe(settings, forbidden, secret));
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings => Service.Subscribe(settings, group, topic));
        });
        await scenario.SendAsync(secret, "9");
        await scenario.SendAsync(topic, "0");
        await service.Inbox.NumbersAsync(0, 1);
        var entry = default(HealthReportEntry);
        await scenario.UntilAsync("the health check to name the group", async () =>
        {
            entry = (await service.HealthAsync()).Entries.Single().Value;
            return entry.Description?.Contains(forbidden, StringComparison.Ordinal) == true;
        });
        Assert.NotEqual(HealthStatus.Healthy, entry.Status);
        return $"{entry.Status}";
    }

    [Scenario(Setup.Switched)]
    public static async Task<string> Concurrent_sends_fail_only_for_the_forbidden_topic(Scenario scenario)
    {
        string[] topics = [await scenario.TopicAsync(), await scenario.TopicAsync()];
        var account = await AccountAsync(scenario, topics[0], await scenario.GroupAsync());
        var producer = await scenario.ProducerAsync(options => options with { Credentials = account });
        var results = await AtOnceAsync(80, async i => await OrRefusalAsync(async () =>
            $"{(await producer.SendAsync(Message(topics[i % 2], i), scenario.Ct)).Status}"));
        await scenario.StoredAsync(topics[0], 40);
        await scenario.StoredAsync(topics[1], 0);
        return Assert.Single(results.Distinct(), static result => result != nameof(SendStatus.Ok));
    }

    [Scenario(Setup.Switched)]
    public static async Task Settings_name_the_account_and_the_certificate(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var account = await AccountAsync(scenario, topic, group);
        var service = await Service.StartAsync(scenario, builder =>
        {
            builder.AddRocketMQProducer(Service.Connection, settings =>
            {
                (settings.AccessKey, settings.SecretKey, settings.SecurityToken) = (account.AccessKey, account.SecretKey, "a-token");
                (settings.UseTls, settings.TlsTrustCertPath) = (true, scenario.Cluster.Certificate);
                settings.TlsCheckName = true;
                settings.TlsCertPath = scenario.Cluster.Certificate;
                settings.TlsKeyPath = Path.ChangeExtension(scenario.Cluster.Certificate, "key");
            });
            builder.AddRocketMQConsumer<Collector>(Service.Connection, settings =>
            {
                Service.Subscribe(settings, group, topic);
                settings.AccessKey = settings.SecretKey = null;
                settings.UseCredentials(_ => new(account));
                settings.UseTls = settings.TlsTrustAny = true;
            });
        });
        var sent = await service.SendAsync(40, i => Message(topic, i));
        var received = await service.Inbox.NumbersAsync(0, 40);
        Assert.Equal(sent.Select(static result => result.MessageId), received.Select(static message => message.MessageId));
    }

    [Scenario(Setup.Switched)]
    public static async Task Dead_letters_get_their_reason_with_the_rights_of_a_consumer(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var member = await scenario.MemberAsync(topic);
        var account = await AccountAsync(scenario, topic, member.Group);
        await scenario.ConsumeAsync(member with { Credentials = account }, static (_, _) => new(ConsumeResult.DeadLetterBecause("why")));
        await scenario.SendAsync(topic, "0");
        Assert.Equal("why", Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, member.Group, 1)).DeadLetterReason);
    }

    /// <summary>ACL 2.0 takes the retry topic of a popping group for a group of its own, named <c>GROUP_TOPIC</c>.</summary>
    [Scenario(Setup.Switched, EngineDefault = "yes")]
    public static Task<string> A_receiver_completes_a_retry_with_the_rights_of_a_consumer(Scenario scenario) => OrRefusalAsync(async () =>
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var options = scenario.Connect(new RocketMQReceiverOptions { Group = group, Subscriptions = [topic], MaxReconsumeTimes = 3 });
        var receiver = scenario.Keep(
            await RocketMQReceiver.StartAsync(options with { Credentials = await AccountAsync(scenario, topic, group) }, scenario.Ct));
        await scenario.SendAsync(topic, "0");
        await receiver.RetryAfterAsync(Assert.Single(await receiver.ReceiveAsync(1, Scenario.Limit, scenario.Ct)), default, scenario.Ct);
        await receiver.CompleteAsync(Assert.Single(await receiver.ReceiveAsync(1, Scenario.Limit, scenario.Ct)), scenario.Ct);
        return "yes";
    });

    /// <summary>Creates an account that may use one topic and one group.</summary>
    internal static async Task<AclCredentials> AccountAsync(Scenario scenario, string topic, string group)
    {
        var account = new AclCredentials(Scenario.NewName(), Scenario.NewName());
        if (scenario.Cluster.HasPop)
        {
            await scenario.Admin.Users.CreateAsync(new(account.AccessKey, account.SecretKey, UserInfo.Normal), scenario.Ct);
            PolicyEntryInfo[] entries =
                [new($"Topic:{topic}", ["Pub", "Sub"], [], AclInfo.Allow), new($"Group:{group}", ["Sub"], [], AclInfo.Allow)];
            await scenario.Admin.Users.PutPoliciesAsync(
                new(AclInfo.UserPrefix + account.AccessKey, [new(AclInfo.Custom, entries)]), scenario.Ct);
            return account;
        }

        await scenario.Admin.Acl.CreateOrUpdateAccountAsync(
            new(account.AccessKey) { TopicPerms = [$"{topic}=PUB|SUB"], GroupPerms = [$"{group}=SUB"] }, account.SecretKey, scenario.Ct);
        await scenario.UntilAsync("the new account", async () => await AccessScenarios.IsAcceptedAsync(scenario, account));
        return account;
    }

    private static async Task<string> RefusedSendAsync(Scenario scenario, AclCredentials? account)
    {
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync(options => options with { Credentials = account });
        var refusal = await RefusalAsync(async () => await producer.SendAsync(Message(topic, 0), scenario.Ct));
        await scenario.StoredAsync(topic, 0);
        return refusal;
    }
}
