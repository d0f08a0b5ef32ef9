using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>A skip or reset does what its preview said, and an undo takes back the last change that was made.</summary>
public sealed class SkipTests
{
    private const string Group = "billing";

    [Theory]
    [InlineData("", null)]
    [InlineData("", 60)]
    [InlineData("behaveLike=4.9", null)]
    [InlineData("behaveLike=5.3", null)]
    public async Task Messages_that_arrive_after_the_preview_are_not_skipped(string settings, int? minutesAhead)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(settings, "broker-a", "broker-b");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 5);
        var skip = console.Offsets.Reset(topic, Group, minutesAhead is { } ahead ? DateTimeOffset.UtcNow.AddMinutes(ahead) : null);
        Assert.Contains("Skipped messages: 5", (await skip.PreviewAsync()).Lines);
        await console.SendAsync(topic, 200);

        await skip.SaveAsync();

        Assert.Equal(200, (await cluster.Admin.Groups.GetProgressAsync(Group, topic, Ct)).Backlog);
        Assert.Contains("5 skipped, 0 repeated", console.Audit.Entries[0].After, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("behaveLike=4.9")]
    public async Task A_connected_client_gets_the_messages_that_arrive_after_the_preview(string settings)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(settings, "broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 30);
        for (var queue = 0; queue < 4; queue++) await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, queue, Group, 0, Ct);
        var settingsOfGroup = (await Lookup.GroupAsync(console.Gateway.Context, Group)).Configs;
        await console.Groups.Update(Group, settingsOfGroup, new(MayConsume: false)).SaveAsync();
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer(topic, Group), static (_, _) => new ValueTask<ConsumeResult>(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("the client", async () => await cluster.Admin.Groups.GetConnectionsAsync(Group, Ct) is not null);
        var skip = console.Offsets.Reset(topic, Group, null);
        Assert.Equal(settings.Length == 0 ? 0 : 1, (await skip.PreviewAsync()).Warnings.Count);
        await console.SendAsync(topic, 20);

        await skip.SaveAsync();

        // Brokers of 4.9 move clients by time, which may leave the last old message of each of the four queues.
        var most = settings.Length == 0 ? 20 : 24;
        await Eventually.TrueAsync("the skip", async () => (await cluster.Admin.Groups.GetProgressAsync(Group, topic, Ct)).Backlog <= most);
        Assert.InRange((await cluster.Admin.Groups.GetProgressAsync(Group, topic, Ct)).Backlog, 20, most);
    }

    [Fact]
    public async Task A_client_that_connects_between_plan_and_write_is_checked_too()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9", "broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 8);
        await cluster.Admin.Topics.CreateOrUpdateAsync(
            cluster.Address(), new() { TopicName = topic, ReadQueueNums = 4, WriteQueueNums = 2 }, Ct);
        await Eventually.TrueAsync("the route", async () =>
            (await cluster.Admin.GetRouteAsync(topic, Ct))!.QueueDatas[0].WriteQueueNums == 2);
        var skip = await OffsetOps.ResetAsync(console.Gateway.Context, topic, Group, null);
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer(topic, Group), static (_, _) => new ValueTask<ConsumeResult>(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("the client", async () => await cluster.Admin.Groups.GetConnectionsAsync(Group, Ct) is not null);

        var refusal = await Assert.ThrowsAsync<OperationException>(skip.ApplyAsync);

        Assert.Equal(Refusals.ResetsOnlyWriteQueues, refusal.Refusal);
    }

    [Fact]
    public async Task A_skip_that_would_lose_more_than_its_preview_said_shows_a_new_one()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 40);
        await console.Offsets.Reset(topic, Group, null).ConfirmAsync();
        await console.SendAsync(topic, 5);
        var skip = console.Offsets.Reset(topic, Group, null);
        await skip.PreviewAsync();

        var reset = await console.Offsets.Reset(topic, Group, DateTimeOffset.UnixEpoch).ConfirmAsync();
        await skip.StopAsync();

        Assert.Contains(reset.Lines, static line => line.Contains("before the group's filter", StringComparison.Ordinal));
        Assert.Contains("Skipped messages: 45", skip.Preview!.Lines);
        Assert.Equal("Offsets reset", console.Audit.Entries[0].Action);
        Assert.StartsWith("to 1970-01-01 00:00:00Z, 0 skipped, 40 repeated", console.Audit.Entries[0].After, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_undo_passes_over_a_refused_reset_and_is_not_undone_itself()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 12);
        await console.Offsets.Reset(topic, Group, null).ConfirmAsync();
        var reset = console.Offsets.Reset(topic, Group, DateTimeOffset.UnixEpoch);
        await reset.PreviewAsync();
        await cluster.StopBrokerAsync("broker-b");
        Assert.True(ClusterReader.IsClusterFault(await Assert.ThrowsAnyAsync<Exception>(reset.TryApplyAsync)));
        await cluster.StartBrokerAsync("broker-b");
        await Eventually.TrueAsync("broker-b", async () => (await cluster.Admin.GetRouteAsync(topic, Ct))?.QueueDatas.Count == 2);

        await console.Offsets.Undo(topic, Group).ConfirmAsync();

        Assert.Equal(12, (await cluster.Admin.Groups.GetProgressAsync(Group, topic, Ct)).Backlog);
        Assert.Null(console.Offsets.LastChange(topic, Group));
        Assert.Equal(
            ["Change of offsets undone", "Offsets reset", "Backlog skipped"],
            console.Audit.Entries.Take(3).Select(static one => one.Action));
    }

    [Fact]
    public async Task An_undo_needs_all_brokers_of_the_topic()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 12);
        await console.Offsets.Reset(topic, Group, null).ConfirmAsync();
        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("broker-b's end", async () => (await cluster.Admin.GetRouteAsync(topic, Ct))?.QueueDatas.Count == 1);

        await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(console.Offsets.Undo(topic, Group).ConfirmAsync);

        Assert.NotNull(console.Offsets.LastChange(topic, Group));
    }

    [Fact]
    public async Task A_time_before_1970_means_the_beginning()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("useServerSideResetOffset=true", "broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 12);

        await console.Offsets.Reset(topic, Group, DateTimeOffset.UnixEpoch.AddHours(-8)).ConfirmAsync();

        Assert.Equal(12, (await cluster.Admin.Groups.GetProgressAsync(Group, topic, Ct)).Backlog);
    }

    [Fact]
    public async Task A_change_of_a_deleted_topic_is_not_undone_in_its_successor()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await BacklogAsync(cluster, console, 3);
        await console.Offsets.Reset(topic, Group, null).ConfirmAsync();
        Assert.NotNull(console.Offsets.LastChange(topic, Group));

        await console.Topics.Delete(topic).ConfirmAsync();

        Assert.Null(console.Offsets.LastChange(topic, Group));
    }

    [Theory]
    [InlineData("127.0.0.1:1", false)]
    [InlineData(null, true)]
    public async Task An_undo_takes_an_entry_of_an_earlier_release_and_none_of_another_cluster(string? nameServer, bool isOffered)
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);

        var change = new Audit.Change("Offsets changed", $"orders → {Group}", "broker-a:0=3");
        console.Audit.Add(null, console.Actions.ClusterName, change, nameServers: nameServer is null ? null : [nameServer]);

        Assert.Equal(isOffered, console.Offsets.LastChange("orders", Group) is not null);
    }

    private static async Task<string> BacklogAsync(EmbeddedCluster cluster, ConsoleServices console, int messages)
    {
        var topic = await cluster.TopicAsync();
        await console.Groups.Create(Group, new()).SaveAsync();
        await console.SendAsync(topic, messages);
        return topic;
    }
}
