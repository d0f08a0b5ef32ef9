using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Scenarios.Tests.Consumers;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.Scenarios.Tests.Producers;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Administration;

/// <summary>What an operator learns about running applications and their messages, and changes for them.</summary>
internal static class InspectionScenarios
{
    /// <summary>
    /// A proxy serves few of these requests. The others must fail at once, with one line that names the proxy as the cause.
    /// </summary>
    [Scenario]
    public static async Task<string> Admin_calls_at_the_address_of_applications(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var options = scenario.Cluster.Options with { NameServers = NameServerList.Parse(scenario.NameServers) };
        var admin = new RocketMQAdmin(scenario.Keep(new RocketMQConnection(options)));
        var broker = (await admin.GetRouteAsync(topic, scenario.Ct))!.BrokerDatas[0].MasterAddress!;
        Func<Task>[] calls =
        [
            () => admin.GetClusterInfoAsync(scenario.Ct), () => admin.GetTopicsAsync(scenario.Ct),
            () => admin.Topics.ListAsync(scenario.Ct),
            () => admin.Topics.GetStatusAsync(topic, scenario.Ct), () => admin.Groups.GetProgressAsync(group, topic, scenario.Ct),
            () => admin.Groups.CreateOrUpdateAsync(new() { GroupName = group }, null, scenario.Ct),
            () => admin.Messages.FindByKeyAsync(topic, "key", cancellationToken: scenario.Ct),
            () => admin.Brokers.GetConfigAsync(broker, scenario.Ct),
        ];
        var errors = (await Task.WhenAll(calls.Select(static call => Record.ExceptionAsync(call).AsTask()))).OfType<Exception>().ToList();
        Assert.All(errors, static error => Assert.Matches(@"\A.*proxy.*\z", Assert.IsAssignableFrom<RocketMQException>(error).Message));
        return $"{calls.Length - errors.Count} of {calls.Length} served";
    }

    [Scenario(DirectOnly = true)]
    public static async Task Each_of_concurrent_sends_is_found_by_its_ids_and_its_key(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync();
        var sent = await AtOnceAsync(60, i => producer.SendAsync(Message(topic, i) with { Keys = [$"key{i}"] }, scenario.Ct));
        var messages = scenario.Admin.Messages;
        foreach (var i in (int[])[0, 29, 30, 59])
        {
            await scenario.UntilAsync("the index", async () =>
                (await messages.FindByKeyAsync(topic, $"key{i}", cancellationToken: scenario.Ct)).Count > 0);
            var found = Assert.Single(await messages.FindByUniqueIdAsync(topic, sent[i].MessageId, scenario.Ct));
            Assert.Equal($"{i}", Wire.Text(found));
            Assert.Equal($"{i}", Wire.Text((await messages.GetByIdAsync(sent[i].OffsetMessageId, scenario.Ct))!));
            Assert.Equal($"{i}", Wire.Text((await messages.GetAtAsync(scenario.Broker, found.PhysicalOffset, scenario.Ct))!));
        }
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_topic_is_scanned_and_read_as_queue_entries(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var between = await GroupScenarios.FourMessagesAsync(scenario, topic);
        var progress = default(ScanProgress);
        var scan =
            new TopicScan { Topic = topic, From = between, To = between.AddHours(1), NewestFirst = true, Progress = now => progress = now };
        Assert.Equal(["3", "2"], await scenario.Admin.Messages.ScanAsync(scan, scenario.Ct).Select(Wire.Text).ToListAsync(scenario.Ct));
        Assert.Equal(progress.Total, progress.Done);
        var entries = await scenario.Admin.Messages.GetQueueEntriesAsync(scenario.Broker, topic, 0, 1, 2, null, scenario.Ct);
        Assert.Equal((2, 4L), (entries.Entries.Count, entries.MaxQueueIndex));
    }

    [Scenario(DirectOnly = true)]
    public static async Task<string> The_offset_of_a_time_after_the_last_of_4_messages(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var between = await GroupScenarios.FourMessagesAsync(scenario, topic);
        Assert.Equal(2, await scenario.Admin.Topics.SearchOffsetAsync(scenario.Broker, topic, 0, between, scenario.Ct));
        var late = await scenario.Admin.Topics.SearchOffsetAsync(scenario.Broker, topic, 0, between.AddHours(1), scenario.Ct);
        Assert.InRange(late, 3, 4);
        return $"{late}";
    }

    [Scenario(DirectOnly = true)]
    public static async Task Running_clients_are_listed_report_and_consume_on_request(Scenario scenario)
    {
        var (topic, admin) = (await scenario.TopicAsync(), scenario.Admin);
        var producer = await scenario.ProducerAsync();
        var sent = await producer.SendAsync(Message(topic, 0), scenario.Ct);
        var inbox = await scenario.ConsumeAsync(topic);
        await inbox.NumbersAsync(0, 1);
        var (group, id) = (inbox.Consumer.Group, inbox.Consumer.Client.ClientId);
        Assert.Equal(id, Assert.Single((await admin.Groups.GetConnectionsAsync(group, scenario.Ct))!.Connections).ClientId);
        await scenario.UntilAsync(
            "the topic's group", async () => (await admin.Topics.GetConsumerGroupsAsync(topic, scenario.Ct)).Contains(group));
        Assert.Contains(topic, await admin.Groups.GetRunningInfoAsync(group, id, withStacks: false, scenario.Ct), StringComparison.Ordinal);
        await scenario.UntilAsync("the producer's heartbeat", async () =>
            (await admin.Brokers.GetProducersAsync(scenario.Broker, scenario.Ct)).Groups.ContainsKey(producer.Group));

        var message = (await admin.Messages.GetByIdAsync(sent.OffsetMessageId, scenario.Ct))!;
        Assert.Contains("CR_SUCCESS", await admin.Messages.ConsumeDirectlyAsync(message, group, id, scenario.Ct), StringComparison.Ordinal);
        Assert.Equal([sent.MessageId, sent.MessageId], inbox.All.Select(static one => one.MessageId));
    }

    /// <summary>The operator connects directly, also when the consumer uses a proxy.</summary>
    [Scenario]
    public static async Task A_reset_makes_a_running_consumer_read_again(Scenario scenario)
    {
        Scenario.Require(scenario.IsDirect || scenario.Cluster.Setting("useServerSideResetOffset") != "false", "the broker can't tell it");
        var topic = await scenario.TopicAsync();
        var between = await GroupScenarios.FourMessagesAsync(scenario, topic);
        var second = TimeSpan.FromSeconds(1);
        var options = await scenario.MemberAsync(topic) with { PollTimeout = second, PersistInterval = second };
        var inbox = await scenario.ConsumeAsync(options);
        await inbox.NumbersAsync(0, 4);
        await scenario.CaughtUpAsync(options.Group, topic);
        Assert.Equal(
            2, Assert.Single(await scenario.Admin.Groups.ResetOffsetsAsync(topic, options.Group, between, true, scenario.Ct)).Value);
        await scenario.UntilAsync("two messages again", () => inbox.All.Count >= 6);
        Assert.Equal([2, 3], inbox.All.Skip(4).Select(Clients.Number).Distinct().Order());
    }

    [Scenario(DirectOnly = true)]
    public static async Task Offsets_are_copied_to_another_group_and_deleted_with_it(Scenario scenario)
    {
        var (topic, from, to) = (await scenario.TopicAsync(), await scenario.GroupAsync(), await scenario.GroupAsync());
        var groups = scenario.Admin.WithGaps(static (node, error) => Assert.Fail($"{node}: {error.Message}")).Groups;
        await GroupScenarios.FourMessagesAsync(scenario, topic);
        await scenario.HeartbeatAsync(scenario.NewClient(), "c1", from, topic);
        await groups.SetOffsetAsync(scenario.Broker, topic, 0, from, 3, scenario.Ct);
        await groups.CloneOffsetsAsync(from, to, topic, scenario.Ct);
        Assert.Equal(3, await groups.GetOffsetAsync(scenario.Broker, topic, 0, to, scenario.Ct));
        var third = await scenario.GroupAsync();
        await groups.CloneOffsetsAsync(from, third, topic: null, scenario.Ct);
        Assert.Equal(3, await groups.GetOffsetAsync(scenario.Broker, topic, 0, third, scenario.Ct));
        await groups.DeleteAsync(to, withOffsets: true, scenario.Ct);
        Assert.DoesNotContain(await groups.ListAsync(scenario.Ct), group => group.Name == to);
        Assert.NotEqual(3, await groups.GetOffsetAsync(scenario.Broker, topic, 0, to, scenario.Ct));
    }

    [Scenario(Setup.Switched, DirectOnly = true)]
    public static async Task A_transaction_that_the_broker_gave_up_is_checked_again(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(type: "TRANSACTION"), Scenario.NewName());
        var half = await TransactionalScenarios.LeaveOpenAsync(scenario, topic, group);
        MessageRecord? given = null;
        await scenario.UntilAsync("the broker to give the message up", async () =>
        {
            var all = scenario.Admin.Messages.ScanAsync(new() { Topic = "TRANS_CHECK_MAX_TIME_TOPIC" }, scenario.Ct);
            given = await all.FirstOrDefaultAsync(one => Wire.Property(one, MessageProperties.UniqKey) == half.MessageId, scenario.Ct);
            return given is not null;
        });
        var producer = await scenario.ProducerAsync(options => options with
        {
            Group = group,
            TransactionChecker = static (_, _) => new(TransactionState.Commit),
        });
        await producer.SendInTransactionAsync(Message(topic, 1), static (_, _) => new(TransactionState.Commit), scenario.Ct);
        await scenario.UntilAsync("the producer's heartbeat", async () =>
            (await scenario.Admin.Brokers.GetProducersAsync(scenario.Broker, scenario.Ct)).Groups.ContainsKey(group));
        await scenario.Admin.Messages.ResumeHalfAsync(
            scenario.Broker, MessageId.Create(given!.StoreHost, given.PhysicalOffset), scenario.Ct);
        Assert.Equal(half.MessageId, (await (await scenario.ConsumeAsync(topic)).NumbersAsync(0, 2))[0].MessageId);
    }

    [Scenario(DirectOnly = true)]
    public static async Task<string> The_name_servers_know_masters_and_routes(Scenario scenario)
    {
        var (topic, nameServer) = (await scenario.TopicAsync(everywhere: true), scenario.Connection.NameServers[0]);
        var brokers = (await scenario.Admin.GetClusterInfoAsync(nameServer, scenario.Ct)).BrokerAddrTable;
        var route = (await scenario.Admin.GetRouteAsync(nameServer, topic, scenario.Ct))!.BrokerDatas;
        Assert.All(route, broker => Assert.Equal(brokers[broker.BrokerName].MasterAddress, broker.MasterAddress));
        return $"{route.Count} masters";
    }

    [Scenario(DirectOnly = true)]
    public static async Task<string> A_master_tells_its_replication(Scenario scenario) =>
        await scenario.Admin.Brokers.GetHaStatusAsync(scenario.Broker, scenario.Ct) is { } status
            ? $"{status.Connections.Count} slaves"
            : "not supported";

    [Scenario(DirectOnly = true)]
    public static Task<string> A_master_without_a_controller_tells_its_epochs(Scenario scenario) => OrRefusalAsync(async () =>
    {
        await scenario.Admin.Brokers.GetEpochsAsync(scenario.Broker, scenario.Ct);
        return "told";
    });

    [Scenario(DirectOnly = true)]
    public static async Task A_broker_counts_the_messages_of_a_topic(Scenario scenario)
    {
        var (topic, brokers) = (await scenario.TopicAsync(), scenario.Admin.Brokers);
        Assert.Null(await brokers.GetStatsAsync(scenario.Broker, "TOPIC_PUT_NUMS", topic, scenario.Ct));
        await scenario.SendAsync(topic, "0");
        await scenario.UntilAsync("the counter", async () =>
            await brokers.GetStatsAsync(scenario.Broker, "TOPIC_PUT_NUMS", topic, scenario.Ct) is not null);
    }

    [Scenario(DirectOnly = true, Alone = true)]
    public static async Task A_master_is_closed_to_producers_and_opened_again(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(everywhere: true);
        await scenario.Admin.Brokers.SetWritableAsync(scenario.Cluster.BrokerName, mayWrite: false, scenario.Ct);
        var closed = await (await scenario.ProducerAsync()).GetQueuesAsync(topic, scenario.Ct);
        await scenario.Admin.Brokers.SetWritableAsync(scenario.Cluster.BrokerName, mayWrite: true, scenario.Ct);
        var opened = await (await scenario.ProducerAsync()).GetQueuesAsync(topic, scenario.Ct);
        Assert.Equal([scenario.Queue(topic)], opened.Except(closed));
    }

    [Scenario(DirectOnly = true, Alone = true)]
    public static async Task Cleaning_a_broker_keeps_new_messages(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        await scenario.SendAsync(topic, "0");
        await scenario.StoredAsync(topic, 1);
        await scenario.Admin.Topics.CleanUnusedAsync(scenario.Broker, scenario.Ct);
        await scenario.Admin.Brokers.CleanExpiredQueuesAsync(scenario.Broker, scenario.Ct);
        await scenario.Admin.Brokers.DeleteExpiredLogAsync(scenario.Broker, scenario.Ct);
        Assert.Equal("0", Wire.Text(Assert.Single(await scenario.PulledAsync(topic, 1))));
    }

    [Scenario(DirectOnly = true, Alone = true)]
    public static async Task A_name_server_takes_a_new_setting(Scenario scenario)
    {
        const string Key = "orderMessageEnable";
        var (servers, address) = (scenario.Admin.NameServers, scenario.Connection.NameServers[0]);
        foreach (var value in (string[])["true", "false"])
        {
            await servers.UpdateConfigAsync(address, new Dictionary<string, string> { [Key] = value }, scenario.Ct);
            Assert.Equal(value, (await servers.GetConfigAsync(address, scenario.Ct))[Key]);
        }
    }
}
