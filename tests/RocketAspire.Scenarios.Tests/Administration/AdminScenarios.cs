using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Administration;

internal static class AdminScenarios
{
    [Scenario(DirectOnly = true)]
    public static async Task A_topic_is_listed_with_its_kind_changed_looked_into_and_deleted(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2);
        var listed = Assert.Single(await scenario.Admin.Topics.ListAsync(scenario.Ct), t => t.Name == topic);
        Assert.Equal((TopicKind.Normal, 2), (listed.Kind, listed.Configs[scenario.Cluster.BrokerName].ReadQueueNums));

        await scenario.Admin.Topics.CreateOrUpdateAsync(
            listed.Configs[scenario.Cluster.BrokerName] with
            {
                ReadQueueNums = 3,
                WriteQueueNums = 3,
            },
            [scenario.Cluster.BrokerName],
            scenario.Ct
        );
        listed = Assert.Single(await scenario.Admin.Topics.ListAsync(scenario.Ct), t => t.Name == topic);
        Assert.Equal(3, listed.Configs[scenario.Cluster.BrokerName].WriteQueueNums);

        await scenario.SendAsync(topic, "x", queueId: 2);
        await scenario.PulledAsync(topic, 1, queueId: 2);
        var status = await scenario.Admin.Topics.GetStatusAsync(topic, scenario.Ct);
        Assert.Equal([(0, 0L), (1, 0L), (2, 1L)], status.Select(static s => (s.Key.QueueId, s.Value.MaxOffset)));

        await scenario.Admin.Topics.DeleteAsync(topic, scenario.Ct);
        Assert.DoesNotContain(await scenario.Admin.Topics.ListAsync(scenario.Ct), t => t.Name == topic);
        Assert.Null(await scenario.Admin.GetRouteAsync(topic, scenario.Ct));
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_groups_progress_is_seen_and_reset_while_no_consumer_is_connected(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync();
        for (var i = 0; i < 5; i++) await scenario.SendAsync(topic, $"m{i}");
        await scenario.PulledAsync(topic, 5);
        await scenario.Admin.Groups.SetOffsetAsync(scenario.Broker, topic, 0, group, 3, scenario.Ct);
        Assert.Equal(2, (await scenario.Admin.Groups.GetProgressAsync(group, topic, scenario.Ct)).Backlog);
        Assert.Contains(group, (await scenario.Admin.Groups.ListAsync(scenario.Ct)).Select(static g => g.Name));
        Assert.Null(await scenario.Admin.Groups.GetConnectionsAsync(group, scenario.Ct));

        var queue = new MessageQueue(topic, scenario.Cluster.BrokerName, 0);
        Assert.Equal(
            0,
            (await scenario.Admin.Groups.ResetOffsetsAsync(topic, group, DateTimeOffset.UnixEpoch, maySkip: true, scenario.Ct))[queue]
        );
        Assert.Equal(5, (await scenario.Admin.Groups.GetProgressAsync(group, topic, scenario.Ct)).Backlog);
        // Without leave to skip, a later time moves nothing on.
        await scenario.Admin.Groups.ResetOffsetsAsync(topic, group, DateTimeOffset.UtcNow.AddDays(1), maySkip: false, scenario.Ct);
        Assert.Equal(5, (await scenario.Admin.Groups.GetProgressAsync(group, topic, scenario.Ct)).Backlog);
        await scenario.Admin.Groups.ResetOffsetsAsync(topic, group, null, maySkip: true, scenario.Ct);
        Assert.Equal(0, (await scenario.Admin.Groups.GetProgressAsync(group, topic, scenario.Ct)).Backlog);
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_message_is_found_by_id_key_unique_id_and_time_and_tracked(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var group = await scenario.GroupAsync();
        var before = DateTimeOffset.UtcNow.AddMinutes(-1);
        await scenario.SendAsync(topic, "found", tag: "blue", keys: ["k1", "k2"]);
        await scenario.SendAsync(topic, "other", keys: ["k2"]);
        var found = (await scenario.PulledAsync(topic, 2))[0];
        var messages = scenario.Admin.Messages;

        Assert.Equal(
            "found",
            Wire.Text((await messages.GetByIdAsync(MessageId.Create(found.StoreHost, found.PhysicalOffset), scenario.Ct))!)
        );
        await scenario.UntilAsync("the index to hold both", async () =>
            (await messages.FindByKeyAsync(topic, "k2", cancellationToken: scenario.Ct)).Count == 2
        );
        Assert.Equal("found", Wire.Text(Assert.Single(await messages.FindByKeyAsync(topic, "k1", cancellationToken: scenario.Ct))));
        Assert.Empty(await messages.FindByKeyAsync(topic, "k3", cancellationToken: scenario.Ct));
        Assert.Equal(
            "found",
            Wire.Text(
                Assert.Single(await messages.FindByUniqueIdAsync(topic, Wire.Property(found, MessageProperties.UniqKey), scenario.Ct))
            )
        );
        Assert.Equal(
            ["found", "other"],
            await messages
                .FindByTimeAsync(topic, before, DateTimeOffset.UtcNow.AddMinutes(1), scenario.Ct)
                .Select(Wire.Text)
                .ToListAsync(scenario.Ct)
        );
        Assert.Empty(await messages.FindByTimeAsync(topic, before.AddHours(-1), before, scenario.Ct).ToListAsync(scenario.Ct));

        var client = scenario.NewClient();
        await scenario.HeartbeatAsync(client, "c1", group, topic);
        await scenario.Admin.Groups.SetOffsetAsync(scenario.Broker, topic, 0, group, 0, scenario.Ct);
        Assert.Equal(TrackState.NotConsumed, (await messages.TrackAsync(found, scenario.Ct))[group]);
        await scenario.Admin.Groups.SetOffsetAsync(scenario.Broker, topic, 0, group, 1, scenario.Ct);
        Assert.Equal(TrackState.Consumed, (await messages.TrackAsync(found, scenario.Ct))[group]);
    }

    [Scenario(DirectOnly = true, Alone = true)]
    public static async Task A_broker_tells_its_settings_and_takes_new_ones(Scenario scenario)
    {
        const string Key = "maxMessageSize";
        var brokers = scenario.Admin.Brokers;
        Assert.Contains(await brokers.ListAsync(scenario.Ct), b => b.Address == scenario.Broker && b.IsMaster);
        Assert.Contains("brokerVersionDesc", (await brokers.GetRuntimeInfoAsync(scenario.Broker, scenario.Ct)).Keys);
        var before = (await brokers.GetConfigAsync(scenario.Broker, scenario.Ct))[Key];
        try
        {
            await brokers.UpdateConfigAsync(scenario.Broker, new Dictionary<string, string> { [Key] = "3145728" }, scenario.Ct);
            Assert.Equal("3145728", (await brokers.GetConfigAsync(scenario.Broker, scenario.Ct))[Key]);
        }
        finally
        {
            await brokers.UpdateConfigAsync(scenario.Broker, new Dictionary<string, string> { [Key] = before }, scenario.Ct);
        }
    }

    [Scenario(DirectOnly = true)]
    public static async Task Values_kept_at_the_name_servers_are_set_read_and_deleted(Scenario scenario)
    {
        var space = $"Scenario-{Guid.NewGuid():N}";
        var nameServers = scenario.Admin.NameServers;
        Assert.Null(await nameServers.GetValueAsync(space, "k", scenario.Ct));
        await nameServers.SetValueAsync(space, "k", "v", scenario.Ct);
        Assert.Equal("v", await nameServers.GetValueAsync(space, "k", scenario.Ct));
        Assert.Equal("v", (await nameServers.GetValuesAsync(space, scenario.Ct))["k"]);
        await nameServers.DeleteValueAsync(space, "k", scenario.Ct);
        Assert.Null(await nameServers.GetValueAsync(space, "k", scenario.Ct));
        Assert.NotEmpty(await nameServers.GetConfigAsync(scenario.Connection.NameServers[0], scenario.Ct));
    }

    [Scenario(DirectOnly = true)]
    public static async Task A_change_on_a_broker_that_is_not_there_says_so(Scenario scenario)
    {
        var e = await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() =>
            scenario.Admin.Topics.CreateOrUpdateAsync(new TopicConfig { TopicName = "Nowhere" }, ["no-such-broker"], scenario.Ct)
        );
        Assert.Contains("no-such-broker", e.Message, StringComparison.Ordinal);
        var partial = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() =>
            scenario.Admin.Topics.CreateOrUpdateAsync(
                new TopicConfig { TopicName = "wrong name" }, [scenario.Cluster.BrokerName], scenario.Ct)
        );
        Assert.Equal((0, scenario.Broker), (partial.Done.Count, partial.Failed[0].Address));
        Assert.IsType<RocketMQResponseException>(partial.InnerException);
    }
}
