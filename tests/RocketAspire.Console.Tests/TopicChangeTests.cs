using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>Changes of topics, while messages wait and other users work.</summary>
public sealed class TopicChangeTests
{
    [Fact]
    public async Task Queues_stay_while_delayed_messages_wait_for_them()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync(queues: 8);
        await console.SendAsync(topic, 16, delay: TimeSpan.FromHours(1));

        var refusal = await Assert.ThrowsAsync<OperationException>(
            console.Topics.Update(topic, await SettingsAsync(cluster, topic), new(ReadQueues: 2, WriteQueues: 2)).SaveAsync);

        Assert.Equal(Refusals.HidesWaiting, refusal.Refusal);
        Assert.Equal(8, (await SettingsAsync(cluster, topic))["broker-a"].ReadQueueNums);
    }

    [Fact]
    public async Task Each_broker_keeps_what_the_form_has_not_changed()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync(queues: 2);
        var readOnly = new TopicConfig { TopicName = topic, ReadQueueNums = 8, WriteQueueNums = 8, Perm = PermName.Read };
        await cluster.Admin.Topics.CreateOrUpdateAsync(cluster.Address("broker-b"), readOnly, Ct);

        await console.Topics.Update(topic, await SettingsAsync(cluster, topic), new(ReadQueues: 12)).SaveAsync();

        var now = (await SettingsAsync(cluster, topic)).OrderBy(static one => one.Key).Select(static one => one.Value);
        Assert.Equal(
            [(12, 2, PermName.ReadWrite), (12, 8, PermName.Read)],
            now.Select(static one => (one.ReadQueueNums, one.WriteQueueNums, one.Perm)));
    }

    [Fact]
    public async Task A_form_shows_another_users_change_and_keeps_it()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync();
        var opened = await SettingsAsync(cluster, topic);
        await console.Topics.Update(topic, opened, new(Permission: PermName.Read)).SaveAsync();
        var late = console.Topics.Update(topic, opened, new(ReadQueues: 6));

        Assert.Contains("Someone has changed", await late.StopAsync(), StringComparison.Ordinal);
        await late.SaveAsync();

        Assert.True((await SettingsAsync(cluster, topic))["broker-a"] is { ReadQueueNums: 6, Perm: PermName.Read });
    }

    [Fact]
    public async Task A_note_of_the_operation_comes_before_the_change_in_the_users_language()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9", "broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync();
        console.Texts.Choose("zh", dark: false);

        var warning = await console.Topics.Update(topic, await SettingsAsync(cluster, topic), new(Kind: "FIFO")).StopAsync();

        Assert.StartsWith("broker-a 早于 RocketMQ 5.0", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_messages_bring_one_new_preview_of_a_deletion()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync(queues: 1);
        await console.SendAsync(topic, 5);
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "billing" }, cancellationToken: Ct);
        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, "billing", 2, Ct);
        var deletion = console.Topics.Delete(topic);
        var first = await deletion.PreviewAsync();
        Assert.Equal(["Deleted messages: 5", "Messages that are still unread: 3", "Groups: billing"], first.Lines.Skip(1));

        await console.SendAsync(topic, 20);
        Assert.Contains("still receives messages", await deletion.StopAsync(), StringComparison.Ordinal);
        Assert.Contains("Deleted messages: 25", deletion.Preview!.Lines);
        await console.SendAsync(topic, 1);
        await deletion.SaveAsync();

        Assert.DoesNotContain(await cluster.Admin.Topics.ListAsync(Ct), one => one.Name == topic);
    }

    [Fact]
    public async Task Name_servers_of_two_clusters_allow_no_change()
    {
        await using var first = await EmbeddedCluster.StartAsync("broker-a");
        await using var second = await EmbeddedCluster.StartAsync("broker-b");
        await using var console = await ConsoleServices.StartAsync($"{first.NameServers};{second.NameServers}");
        var topic = await second.TopicAsync();

        var refusal = await Assert.ThrowsAsync<OperationException>(console.Topics.Delete(topic).ConfirmAsync);

        Assert.Contains("different clusters", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<IReadOnlyDictionary<string, TopicConfig>> SettingsAsync(EmbeddedCluster cluster, string topic) =>
        (await cluster.Admin.Topics.ListAsync(Ct)).Single(one => one.Name == topic).Configs;
}
