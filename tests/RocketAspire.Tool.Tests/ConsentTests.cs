using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

/// <summary>The group parcels has read one of the three messages of the topic Orders.</summary>
public sealed class ConsentTests : IAsyncLifetime
{
    private RocketMQTestServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await RocketMQTestServer.StartAsync(new(), Ct);
        await DoneAsync("topic create Orders --queues 1", "group create parcels", "group create mails", "message send Orders x --count 3",
            "offset set parcels Orders --broker broker-a --queue 0 --offset 1 --yes");
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task No_command_destroys_or_skips_unread_messages_without_consent()
    {
        (string Line, string Loss)[] changes =
        [
            ("topic delete Orders", "2"), ("topic delete Orders -o json", "2"), ("group delete parcels", "2"),
            ("offset reset parcels Orders --to end", "2"), ("offset set parcels Orders --broker broker-a --queue 0 --offset 2", "1"),
            ("offset clone parcels mails", "1"), ("broker clean log", "an unknown number of"),
        ];

        foreach (var (line, loss) in changes) (await RunAsync(line)).Failed(1, $"lose {loss} unread messages", "--yes");
        foreach (var file in (byte[][])[[.. "topics: []"u8], [.. "groups: []"u8]])
            (await ToolRun.PipedAsync(_server, file, "apply", "-", "--prune")).Failed(1, "lose 2 unread messages", "--yes");

        Assert.Equal(2, (await RunAsync("group show parcels -o json")).Json.GetProperty("backlog").GetInt32());
        Assert.Equal(0, (await ToolRun.PipedAsync(_server, [.. "topics: []"u8], "apply", "-", "--prune", "--yes")).ExitCode);
        Assert.Null(await _server.Admin.GetRouteAsync("Orders", Ct));
    }

    [Fact]
    public async Task A_change_that_loses_nothing_needs_no_consent()
    {
        await DoneAsync("offset reset parcels Orders --to begin", "offset reset parcels Orders --to end --yes", "topic delete Orders");

        Assert.Null(await _server.Admin.GetRouteAsync("Orders", Ct));
    }

    [Theory]
    [InlineData("y", true)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public async Task A_terminal_asks(string? answer, bool deletes)
    {
        var run = await ToolRun.OfAsync(
            host => host with { IsTerminal = true, ReadLine = () => answer }, "topic", "delete", "Orders", "-n", _server.ConnectionString);

        Assert.Contains($"{_server.ConnectionString} would lose 2 unread messages. Continue? [y/N]", run.Errors, StringComparison.Ordinal);
        Assert.Equal(deletes ? 0 : 1, run.ExitCode);
        Assert.Equal(deletes, await _server.Admin.GetRouteAsync("Orders", Ct) is null);
    }

    [Theory]
    [InlineData("offset reset parcels Orders --to end", 1)]
    [InlineData("topic delete Orders", 2)]
    public async Task Messages_that_arrive_during_the_question_are_not_lost_without_another(string line, int questions)
    {
        var asked = 0;

        var run = await ToolRun.OfAsync(
            host => host with { IsTerminal = true, ReadLine = SendAndAgree }, [.. line.Split(' '), "-n", _server.ConnectionString]);

        Assert.Equal((0, questions), (run.ExitCode, asked));
        if (questions == 1) Assert.Equal(1, (await _server.Admin.Groups.GetProgressAsync("parcels", "Orders", Ct)).Backlog);
        else Assert.Contains("Messages still arrive", run.Errors, StringComparison.Ordinal);

        string SendAndAgree()
        {
            asked++;
            DoneAsync("message send Orders x").GetAwaiter().GetResult();
            return "y";
        }
    }

    [Fact]
    public async Task A_delayed_message_is_unread_and_keeps_its_queue()
    {
        await DoneAsync("topic create Later --queues 2", "message send Later x --delay-level 18");

        (await RunAsync("topic delete Later")).Failed(1, "lose 1 unread messages");
        (await RunAsync("topic update Later --write-queues 1 --read-queues 1")).Failed(1, "may wait for a removed queue", "--force");
        await DoneAsync("topic update Later --queues 1");
        var shrink = await ToolRun.PipedAsync(_server, [.. "topics: [{name: Later, queues: 1}]"u8], "apply", "-", "--shrink");
        Assert.Equal(0, shrink.ExitCode);

        var queues = Assert.Single((await _server.Admin.GetRouteAsync("Later", Ct))!.QueueDatas);
        Assert.Equal((2, 1), (queues.ReadQueueNums, queues.WriteQueueNums));
    }

    [Fact]
    public async Task Dead_letters_are_unread()
    {
        await DoneAsync("offset reset parcels Orders --to end --yes", "topic create %DLQ%parcels --queues 1");
        await _server.SendAsync(new RocketMQMessage("%DLQ%parcels", "x"u8.ToArray()), Ct);

        (await RunAsync("group delete parcels")).Failed(1, "lose 1 unread messages");
        await DoneAsync("group delete parcels --keep-offsets");
    }

    [Theory]
    [InlineData(RequestCode.GetConsumeStats)]
    [InlineData(RequestCode.GetTopicStatsInfo)]
    [InlineData(RequestCode.GetBrokerRuntimeInfo)]
    public async Task A_figure_that_a_broker_withholds_does_not_count_as_zero(int request)
    {
        await DoneAsync("offset reset parcels Orders --to end --yes");
        _server.Broker.Requests.Refuse(ResponseCode.NoPermission, null, request);

        Assert.NotEqual(0, (await RunAsync("topic delete Orders")).ExitCode);
        Assert.NotNull(await _server.Admin.GetRouteAsync("Orders", Ct));
    }

    private Task<ToolRun> RunAsync(string line) => ToolRun.OfAsync(_server, line.Split(' '));

    private async Task DoneAsync(params string[] lines)
    {
        foreach (var line in lines) await ToolRun.DoneAsync(_server, line.Split(' '));
    }
}
