using System.Text.Json;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using RocketAspire.Tool;
using RocketAspire.Tool.Commands;

namespace RocketAspire.Scenarios.Tests.Administration;

internal static class ToolScenarios
{
    [Scenario(DirectOnly = true)]
    public static async Task Topics_messages_and_offsets_are_looked_into_and_changed(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2);
        var group = await scenario.GroupAsync();
        Assert.Contains(topic, Names(await RunAsync(scenario, "topic", "list"), "topic"));
        var sent = await RunAsync(scenario, "message", "send", topic, "hello", "--tag", "blue", "--key", "k1");
        var id = sent.GetProperty("id").GetString()!;
        await scenario.UntilAsync("the message's key in the index", async () =>
            (await RunAsync(scenario, "message", "find", topic, "--key", "k1")).GetArrayLength() == 1);
        Assert.Equal("hello", (await RunAsync(scenario, "message", "show", id, "--topic", topic)).GetProperty("body").GetString());
        Assert.Equal(id, Assert.Single(Names(await RunAsync(scenario, "message", "find", topic, "--tag", "blue"), "id")));

        // A group has offsets after its first commit.
        for (var queue = 0; queue < 2; queue++)
            await scenario.Admin.Groups.SetOffsetAsync(scenario.Broker, topic, queue, group, 0, scenario.Ct);
        var effect = await RunAsync(scenario, "offset", "reset", group, topic, "--to", "end", "--dry-run");
        Assert.Equal(1, effect.GetProperty("queues").EnumerateArray().Sum(static queue => queue.GetProperty("skipped").GetInt32()));
        await RunAsync(scenario, "offset", "reset", group, topic, "--to", "end", "--yes");
        Assert.Equal(0, (await RunAsync(scenario, "group", "show", group)).GetProperty("backlog").GetInt32());
        await RunAsync(scenario, "topic", "delete", topic, "--yes");
        Assert.DoesNotContain(topic, Names(await RunAsync(scenario, "topic", "list"), "topic"));
    }

    [Scenario(DirectOnly = true)]
    public static async Task Dead_letters_are_shown_by_their_own_id_with_reason_and_groups(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var member = await scenario.MemberAsync(topic);
        await scenario.ConsumeAsync(member, static (_, _) => new(Client.ConsumeResult.DeadLetterBecause("no stock")));
        await (await scenario.ProducerAsync()).SendAsync(Clients.Message(topic, 0) with { MessageId = "order-4711" }, scenario.Ct);
        var letters = Assert.Single(await Consumers.DeadLetterScenarios.ReadAsync(scenario, member.Group, 1)).Topic;
        await scenario.CaughtUpAsync(member.Group, topic);
        await scenario.UntilAsync("the id in the index", async () =>
            (await scenario.Admin.Messages.FindByUniqueIdAsync(letters, "order-4711", scenario.Ct)).Count == 1);

        var original = await RunAsync(scenario, "message", "show", "order-4711", "--topic", topic);
        Assert.Equal([member.Group], Names(original.GetProperty("groups"), "group"));
        var dead = await RunAsync(scenario, "message", "show", "order-4711", "--topic", letters);
        Assert.Equal((topic, "no stock"), (dead.GetProperty("originalTopic").GetString(), dead.GetProperty("reason").GetString()));
        Assert.Equal(["no stock"], Names(await RunAsync(scenario, "message", "find", letters), "reason"));
    }

    [Scenario(DirectOnly = true)]
    public static async Task Nodes_tell_their_state_and_settings(Scenario scenario)
    {
        Assert.Contains(scenario.Cluster.BrokerName, Names(await RunAsync(scenario, "broker", "list"), "broker"));
        var name = scenario.Cluster.BrokerName;
        Assert.Equal("brokerName", Names(await RunAsync(scenario, "broker", "config", name, "--filter", "brokerName"), "setting").First());
        Assert.Equal(name, (await RunAsync(scenario, "broker", "show", name)).GetProperty("broker").GetString());
        Assert.True((await RunAsync(scenario, "name-server", "list"))[0].GetProperty("answers").GetBoolean());
        await RunAsync(scenario, "broker", "producers");
        await RunAsync(scenario, "group", "list");
    }

    private static async Task<JsonElement> RunAsync(Scenario scenario, params string[] args)
    {
        var (output, errors) = (new StringWriter(), new StringWriter());
        using var folder = new TemporaryFolder();
        var account = scenario.Cluster.Options.Credentials;
        var host = new ToolHost
        {
            Output = output,
            Errors = TextWriter.Synchronized(errors),
            SettingsFolder = folder.Path,
            Stop = scenario.Ct,
        };
        string[] connection =
        [
            "--name-servers", string.Join(';', scenario.Cluster.Options.NameServers), "--timeout", "60", "--output", "json",
            .. account is null ? [] : (string[])["--access-key", account.AccessKey, "--secret-key", account.SecretKey],
            .. scenario.Cluster.Options.Tls is null ? [] : (string[])["--trust-any"],
        ];
        Assert.True(await ToolCommand.RunAsync([.. args, .. connection], host) == 0, errors.ToString());
        return JsonDocument.Parse(output.ToString()).RootElement;
    }

    private static IEnumerable<string?> Names(JsonElement rows, string column) =>
        rows.EnumerateArray().Select(row => row.GetProperty(column).GetString());
}
