using RocketAspire.Client;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary><c>restart --close-topics</c> on two masters of the engine.</summary>
public sealed class ClosedTopicsTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _said = [];
    private readonly List<string> _startedByHand = [];
    private RocketMQTestServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await _server.CreateTopicAsync("Orders", 2, Ct);
        await EngineDeployment.RecordAsync(_server, _folder);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_group_closes_what_the_other_takes_and_gets_its_permissions_back()
    {
        await _server.Admin.Topics.CreateOrUpdateAsync(new() { TopicName = "Ledger", Order = true }, cancellationToken: Ct);
        await _server.Admin.Topics.CreateOrUpdateAsync(new() { TopicName = "Archive", Perm = PermName.Read }, cancellationToken: Ct);
        await _server.Admin.Topics.CreateOrUpdateAsync(new() { TopicName = "OnlyHere" }, ["broker-a"], Ct);
        var before = await PermissionsAsync();
        List<string> closed = [];

        await RestartAsync(["broker-a", "broker-b"], said: line =>
        {
            if (line.StartsWith("restarting", StringComparison.Ordinal)) closed.AddRange(_said.Where(IsChange).TakeLast(1));
        });

        Assert.Equal(["closed 1 topic (Orders) on broker-a", "closed 1 topic (Orders) on broker-b"], closed);
        Assert.Equal(["closed", "reopened", "closed", "reopened"], _said.Where(IsChange).Select(static line => line.Split(' ')[0]));
        Assert.Contains("ordered topics stay open on broker-a, so that their keys keep their queues: Ledger", _said);
        Assert.Contains("topics that no other group takes stay open on broker-a: OnlyHere", _said);
        Assert.Equal(before, await PermissionsAsync());
    }

    [Fact]
    public async Task Without_the_option_no_permission_changes_and_the_command_says_what_producers_see()
    {
        await RestartAsync(["broker-a"], closes: false);

        Assert.DoesNotContain(_said, IsChange);
        Assert.Contains(_said, static line => line.Contains("broker-a takes no messages until broker-a is back", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_command_says_that_a_restart_ends_writable_off()
    {
        await _server.Admin.Brokers.SetWritableAsync("broker-b", false, Ct);

        await RestartAsync(["broker-a"]);

        Assert.StartsWith("producers return to broker-b", _said[0], StringComparison.Ordinal);
        Assert.Contains("topics that no other group takes stay open on broker-a: Orders", _said);
    }

    [Fact]
    public async Task A_drained_group_stays_drained_and_takes_no_topic_of_the_other()
    {
        await DrainAsync("broker-a");
        var before = await PermissionsAsync();

        await RestartAsync(["broker-a", "broker-b"]);

        Assert.Contains("topics that no other group takes stay open on broker-b: Orders", _said);
        Assert.Equal(before, await PermissionsAsync());
    }

    [Fact]
    public async Task An_interruption_while_the_master_is_stopped_starts_it_and_reopens_the_group()
    {
        var before = await PermissionsAsync();
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(Ct);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => RestartAsync(["broker-a", "broker-b"], stopped: _ => interruption.CancelAsync(), interruption: interruption));

        Assert.Contains("reopened 1 topic (Orders) on broker-a", _said);
        Assert.DoesNotContain("restarting broker-b", _said);
        Assert.Equal(before, await PermissionsAsync());
    }

    [Fact]
    public async Task After_a_kill_verify_reports_the_closed_topic_and_any_next_run_reopens_it()
    {
        var before = await PermissionsAsync();
        await KillDuringRestartAsync();

        var verify = await ToolRun.OfAsync("verify", _folder.Path);
        Assert.Equal(1, verify.ExitCode);
        Assert.Contains("a restart has closed 1 topic (Orders) on broker-a", verify.Output, StringComparison.Ordinal);

        Assert.Equal(0, await RestartAsync([], closes: false));
        Assert.Equal(before, await PermissionsAsync());
    }

    [Fact]
    public async Task A_group_that_was_drained_after_a_kill_stays_closed_until_the_drain_is_undone()
    {
        var before = await PermissionsAsync();
        await KillDuringRestartAsync();
        await DrainAsync("broker-a");

        await RestartAsync([]);

        Assert.Contains($"broker-a Orders {PermName.Read} {1 << 16}", await PermissionsAsync());
        Assert.Equal(0, (await ToolRun.OfAsync(_server, "broker", "drain", "broker-a", "--undo")).ExitCode);
        Assert.Equal(before, await PermissionsAsync());
    }

    [Fact]
    public async Task A_group_stays_closed_while_the_user_stops_a_node_that_was_started_by_hand()
    {
        var before = await PermissionsAsync();
        _startedByHand.Add("broker-a");
        await Assert.ThrowsAsync<ToolException>(() => RestartAsync(["broker-a"], closes: false));
        string? changeAtRequest = null;

        var restarted = await RestartAsync(["broker-a"], said: line =>
        {
            if (!line.Contains("stop broker-a now", StringComparison.Ordinal)) return;
            changeAtRequest = _said.Last(IsChange);
            _startedByHand.Clear();
        });

        Assert.Equal((1, "closed 1 topic (Orders) on broker-a"), (restarted, changeAtRequest));
        Assert.Equal(before, await PermissionsAsync());
    }

    [Fact]
    public async Task An_interruption_of_the_wait_for_the_user_reopens_the_group()
    {
        var before = await PermissionsAsync();
        _startedByHand.Add("broker-a");
        using var interruption = new CancellationTokenSource();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RestartAsync(["broker-a"], interruption: interruption, said: line =>
        {
            if (line.Contains("stop broker-a now", StringComparison.Ordinal)) interruption.Cancel();
        }));

        Assert.DoesNotContain(_said, static line => line.Contains("may be stopped", StringComparison.Ordinal));
        Assert.Equal(before, await PermissionsAsync());
    }

    private static bool IsChange(string line) => line.Split(' ')[0] is "closed" or "reopened";

    private Task<ToolRun> DrainAsync(string group) => ToolRun.DoneAsync(_server, "broker", "drain", group, "--quiet", "1ms");

    /// <summary>The command cleans up after no exception that it doesn't know, just as after a kill.</summary>
    private async Task KillDuringRestartAsync() => await Assert.ThrowsAsync<NotSupportedException>(() => RestartAsync(["broker-a"], said:
        static line =>
        {
            if (line == "restarting broker-a") throw new NotSupportedException();
        }));

    private async Task<int> RestartAsync(
        string[] nodes, bool closes = true, Action<string>? said = null, Func<string, Task>? stopped = null,
        CancellationTokenSource? interruption = null)
    {
        using var deployment = new EngineDeployment(FormerFolder.Open(_folder.Path), _server)
        {
            Stopped = stopped ?? (static _ => Task.CompletedTask),
            StartedByHand = _startedByHand,
        };
        var options = new Client.RocketMQClientOptions { NameServers = [_server.ConnectionString], RequestTimeout = Eventually.Limit };
        var restart = new RollingRestart(deployment, options, new(Eventually.Limit) { ClosesTopics = closes }, line =>
        {
            _said.Add(line);
            said?.Invoke(line);
        });
        restart.Named.AddRange(nodes);
        return await restart.RunAsync(interruption?.Token ?? Ct);
    }

    /// <summary>What producers see in the routes.</summary>
    private async Task<List<string>> PermissionsAsync()
    {
        List<string> lines = [];
        foreach (var topic in (string[])["Orders", "Ledger", "Archive", "OnlyHere"])
        {
            var route = await _server.Admin.GetRouteAsync(topic, Ct);
            lines.AddRange(route?.QueueDatas.Select(one => $"{one.BrokerName} {topic} {one.Perm} {one.TopicSysFlag}") ?? []);
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }
}
