using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests.Failover;

public sealed class NodeCommandTests
{
    private const string Topic = "Commands";

    private readonly CancellationToken _limit = Limited(TimeSpan.FromMinutes(3));

    [Fact]
    public async Task Each_command_harms_its_node_as_it_says_and_each_remedy_heals_it()
    {
        await using var cluster = await FailoverCluster.StartAsync(_limit);
        await cluster.CreateTopicAsync(Topic, 1);
        await AcknowledgedAsync(cluster);

        await ConsumersGetMessagesTwiceAndLateUntilTheRemedyAsync(cluster);
        await ArgumentsShapeAFaultAndTheAnswerShowsItAsync(cluster);
        await CommandsWorkWithoutArgumentsAsync(cluster);
    }

    [Fact]
    public async Task Commands_are_disabled_while_they_could_do_nothing_and_a_deep_data_path_has_them_too()
    {
        using var data = new TemporaryFolder();
        var deep = data[new string('x', 100)];
        await using var cluster = await FailoverCluster.StartAsync(_limit, "--topology", "single", "--data-path", deep);
        var node = cluster.Nodes.Cast<IRocketMQNode>().Single(n => n.Name == "broker-a");
        Assert.Contains(
            "\"delayMs\":0",
            await node.Faults!.SendAsync("""{"duplicate":{"peer":"1","percent":1}}""", cluster.Ct),
            StringComparison.Ordinal
        );
        var wrong = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            node.Faults.SendAsync("""{"disk":{"ful":true}}""", cluster.Ct)
        );
        Assert.Equal("broker-a: disk: there is no field 'ful'; there are slowMs, full, failFlush", wrong.Message);

        var paused = await cluster.CommandAsync("broker-a", "pause");
        Assert.Equal("broker-a is paused until 'resume'.", (string?)paused!["done"]);
        Assert.True((int?)paused["processId"] > 1);
        AssertStates(cluster, enabled: ["kill", "resume", "stop", "restart"]);
        var silent = await Assert.ThrowsAsync<InvalidOperationException>(() => node.Faults.HealAsync(cluster.Ct));
        Assert.EndsWith("is the process paused?", silent.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => node.Faults.FullDiskAsync(cancellationToken: cluster.Ct));
        await cluster.CommandAsync("broker-a", "resume");
        Assert.Contains("\"full\":false", await node.Faults.SendAsync("""{"status":true}""", cluster.Ct), StringComparison.Ordinal);
        Assert.Equal(ResourceCommandState.Disabled, cluster.CommandState("broker-a", "resume"));
        Assert.Equal(ResourceCommandState.Enabled, cluster.CommandState("broker-a", "isolate"));

        await cluster.KillAsync("broker-a");
        AssertStates(cluster, enabled: ["start"]);
        var dead = await Assert.ThrowsAsync<InvalidOperationException>(() => node.Faults.FullDiskAsync(cancellationToken: cluster.Ct));
        Assert.StartsWith("broker-a: fault control can't be reached at ", dead.Message, StringComparison.Ordinal);

        // Paused, then killed: the next process is not the paused one.
        await cluster.StartAsync("broker-a");
        await cluster.HealthyAsync("broker-a");
        await cluster.CommandAsync("broker-a", "pause");
        await cluster.KillAsync("broker-a");
        await cluster.StartAsync("broker-a");
        await cluster.HealthyAsync("broker-a");
        Assert.Equal(
            (ResourceCommandState.Enabled, ResourceCommandState.Disabled),
            (cluster.CommandState("broker-a", "pause"), cluster.CommandState("broker-a", "resume"))
        );
        await cluster.CommandAsync("broker-a", "full-disk");
    }

    private static async Task ConsumersGetMessagesTwiceAndLateUntilTheRemedyAsync(FailoverCluster cluster)
    {
        var received = Channel.CreateUnbounded<RocketMQReceivedMessage>();
        var options = new RocketMQConsumerOptions
        {
            NameServers = string.Join(';', cluster.Connection.NameServers),
            Group = "readers",
            Subscriptions = [Topic],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        await using var consumer = await RocketMQConsumer.StartAsync(
            options, (message, _) => new(received.Writer.TryWrite(message) ? ConsumeResult.Success : ConsumeResult.RetryLater), cluster.Ct);

        var twice = await cluster.CommandAsync("broker-a", "duplicate-messages", ("percent", "100"));
        Assert.Equal(100, (double?)Faults(twice!, "messages")["duplicatePercent"]);
        var repeated = await SendAsync(cluster);
        Assert.Equal((0, 0), (await RetriesOfAsync(repeated), await RetriesOfAsync(repeated)));
        await cluster.CommandAsync("broker-a", "heal-messages");
        await cluster.CommandAsync("broker-a", "reorder-messages", ("percent", "100"));
        Assert.Equal(1, await RetriesOfAsync(await SendAsync(cluster)));
        await cluster.CommandAsync("broker-a", "heal-messages");
        Assert.Equal(0, await RetriesOfAsync(await SendAsync(cluster)));

        async Task<int> RetriesOfAsync(SendResult sent) =>
            (await received.Reader.ReadAllAsync(cluster.Ct).FirstAsync(message => message.MessageId == sent.MessageId)).ReconsumeTimes;
    }

    private static async Task ArgumentsShapeAFaultAndTheAnswerShowsItAsync(FailoverCluster cluster)
    {
        var apart = await cluster.CommandAsync("broker-a", "isolate", ("from", "broker-a-s"), ("direction", "out"));
        Assert.Equal("Nothing from broker-a reaches broker-a-s until 'heal'.", (string?)apart!["done"]);
        Assert.Equal("out", (string?)Assert.Single(Faults(apart, "peers"), static p => p.Key == "broker-a-s").Value!["isolated"]);
        Assert.Equal(SendStatus.FlushSlaveTimeout, (await SendAsync(cluster)).Status);
        var healed = await cluster.CommandAsync("broker-a", "heal");
        Assert.Equal("The network of broker-a works again.", (string?)healed!["done"]);
        Assert.Empty(Faults(healed, "peers"));
        await AcknowledgedAsync(cluster);

        await cluster.CommandAsync("broker-a", "isolate", ("from", "namesrv"));
        await AcknowledgedAsync(cluster);
        await cluster.CommandAsync("broker-a", "heal");

        await cluster.CommandAsync("broker-a", "slow-network", ("delay", "400ms"), ("to", "broker-a-s"));
        await TakesAsync(cluster, TimeSpan.FromMilliseconds(400));
        await cluster.CommandAsync("broker-a", "heal");

        var slow = await cluster.CommandAsync("broker-a", "slow-disk", ("delay", "0.5s"));
        Assert.Equal("Each flush of broker-a takes 500ms longer until 'heal-disk'.", (string?)slow!["done"]);
        Assert.Equal(500, (int?)Faults(slow, "disk")["slowMs"]);
        await TakesAsync(cluster, TimeSpan.FromMilliseconds(500));
        await cluster.CommandAsync("broker-a", "heal-disk");

        await cluster.CommandAsync("broker-a", "clock-behind", ("by", "2d"));
        Assert.Equal(-48, Math.Round((await StoredAtAsync(cluster) - DateTimeOffset.UtcNow).TotalHours));
        await cluster.CommandAsync("broker-a", "clock-right");

        var lossy = await cluster.CommandAsync("broker-a", "drop-peers", ("percent", "2.5"));
        Assert.Equal(2.5, (double?)Faults(lossy!, "peers")["group"]!["dropPercent"]);
        Assert.Equal(
            "percent: '0' is not allowed; allowed: a number above 0 and up to 100",
            await cluster.RefusedAsync("broker-a", "drop-peers", "percent", "0")
        );
        await cluster.CommandAsync("broker-a", "heal");
        await AcknowledgedAsync(cluster);
    }

    private static async Task CommandsWorkWithoutArgumentsAsync(FailoverCluster cluster)
    {
        await cluster.CommandAsync("broker-a", "isolate");
        Assert.Equal(SendStatus.FlushSlaveTimeout, (await SendAsync(cluster)).Status);
        await cluster.CommandAsync("broker-a", "heal");
        await AcknowledgedAsync(cluster);

        await cluster.CommandAsync("broker-a", "slow-network");
        await TakesAsync(cluster, TimeSpan.FromMilliseconds(100));
        await cluster.CommandAsync("broker-a", "heal");

        await cluster.CommandAsync("broker-a", "slow-disk");
        await TakesAsync(cluster, TimeSpan.FromMilliseconds(200));
        await cluster.CommandAsync("broker-a", "heal-disk");

        await cluster.CommandAsync("broker-a", "full-disk");
        await Assert.ThrowsAsync<RocketMQResponseException>(() => SendAsync(cluster));
        await cluster.CommandAsync("broker-a", "heal-disk");
        await AcknowledgedAsync(cluster);

        foreach (var (command, hours) in ((string, int)[])[("clock-ahead", 1), ("clock-behind", -1), ("clock-right", 0)])
        {
            await cluster.CommandAsync("broker-a", command);
            Assert.Equal(hours, Math.Round((await StoredAtAsync(cluster) - DateTimeOffset.UtcNow).TotalHours));
        }

        await cluster.CommandAsync("broker-a", "fail-disk");
        await Assert.ThrowsAsync<RocketMQResponseException>(() => SendAsync(cluster));
        await cluster.CommandAsync("broker-a", "heal-disk");
        await Assert.ThrowsAsync<RocketMQResponseException>(() => SendAsync(cluster));
        await cluster.CommandAsync("broker-a", KnownResourceCommands.RestartCommand);
        await cluster.HealthyAsync();
        await AcknowledgedAsync(cluster);
    }

    private static void AssertStates(FailoverCluster cluster, string[] enabled) =>
        Assert.Equal(
            enabled.Order(StringComparer.Ordinal),
            cluster
                .Snapshot("broker-a")
                .Commands.Where(c => c.State == ResourceCommandState.Enabled)
                .Select(c => c.Name)
                .Order(StringComparer.Ordinal)
        );

    private static JsonObject Faults(JsonNode answer, string kind) => answer["inForce"]![kind]!.AsObject();

    private static async Task<SendResult> SendAsync(FailoverCluster cluster) =>
        await new MessageSender(cluster.Connection).SendAsync(
            cluster.Broker("broker-a").Address,
            new MessageQueue(Topic, "broker-a", 0),
            new RocketMQMessage { Topic = Topic, Body = "x"u8.ToArray() },
            cluster.Ct
        );

    private static Task AcknowledgedAsync(FailoverCluster cluster) => Eventually.TrueAsync("a send to be acknowledged", async () =>
    {
        try
        {
            return (await SendAsync(cluster)).IsAcknowledged;
        }
        catch (Exception e) when (e is RocketMQResponseException or RemotingTimeoutException)
        {
            return false;
        }
    });

    private static async Task TakesAsync(FailoverCluster cluster, TimeSpan least)
    {
        var watch = Stopwatch.StartNew();
        Assert.Equal(SendStatus.Ok, (await SendAsync(cluster)).Status);
        Assert.True(watch.Elapsed >= least - TimeSpan.FromMilliseconds(1), $"answered after {watch.ElapsedMilliseconds} ms");
    }

    private static async Task<DateTimeOffset> StoredAtAsync(FailoverCluster cluster)
    {
        var sent = await SendAsync(cluster);
        var pulled = await new MessagePuller(cluster.Connection).PullAsync(
            cluster.Broker("broker-a").Address,
            Topic,
            0,
            sent.QueueOffset,
            1,
            cancellationToken: cluster.Ct
        );
        return DateTimeOffset.FromUnixTimeMilliseconds(Assert.Single(pulled.Messages).StoreTimestamp);
    }
}
