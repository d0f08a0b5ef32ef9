using System.Text;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Draining;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Changes of many topics, groups and dead letters need few requests.</summary>
public sealed class ChangeCostTests
{
    [Fact]
    public async Task Hundreds_of_topics_and_groups_are_applied_copied_closed_and_opened_in_lists()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var relay = cluster.StartRelay();
        var file = FileOf(300, ", kind: fifo, brokers: [broker-a]");
        foreach (var command in (string[])["apply -", "apply -", "diff -", "export"])
            Assert.InRange((await SentByAsync(relay, command, file)).Count, 1, 100);

        await using var connection = Connect(relay);
        var steps = 0;
        var call = CallOf(connection) with { Advance = () => Interlocked.Increment(ref steps) };
        await (await DrainPlan.MakeAsync(call, await DrainCluster.ReadAsync(call, "broker-a"), copies: true)).ApplyAsync();
        Assert.InRange(relay.SentCodes.Count(static code => code != RequestCode.GetRouteinfoByTopic), 1, 100);
        Assert.InRange(steps, 600, 1200);
        Assert.Equal(TopicKind.Fifo, TopicSummary.KindOf((await MasterTables.TopicsAsync(call, cluster.Address("broker-b")))["t150"]));

        relay.SentCodes.Clear();
        await new DrainCounter(call, await DrainCluster.ReadAsync(call, "broker-a")).CountAsync();
        Assert.InRange(relay.SentCodes.Count, 1, 700);
        Assert.InRange((await SentByAsync(relay, "broker drain broker-a --undo")).Count, 1, 100);
        Assert.True(DrainMark.IsWritable((await MasterTables.TopicsAsync(call, cluster.Address()))["t150"]));
    }

    [Fact]
    public async Task A_release_without_lists_gets_single_requests_and_a_silent_name_server_only_a_few()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9");
        var relay = cluster.StartRelay();
        var sent = await SentByAsync(relay, "apply -", FileOf(30));
        Assert.Equal(30, sent.Count(static code => code == RequestCode.UpdateAndCreateTopic));
        Assert.DoesNotContain(RequestCode.UpdateAndCreateTopicList, sent);
        Assert.DoesNotContain(RequestCode.UpdateAndCreateSubscriptiongroupList, sent);

        await using var stubs = new StubCluster();
        var asked = 0;
        var silent = await stubs.ServeAsync((RequestCode.GetRouteinfoByTopic, Ignore));
        var call = CallOf(stubs.Connect(new RocketMQClientOptions { NameServers = [silent], RequestTimeout = TimeSpan.FromSeconds(0.2) }));
        var failure = await Record.ExceptionAsync(() => DrainCluster.RoutesAsync(call, Enumerable.Repeat(Topic("t"), 100)));
        Assert.True(failure is RemotingTimeoutException or RemotingConnectException or RemotingSendException, $"{failure}");
        Assert.InRange(asked, 0, 16);

        RemotingCommand? Ignore(RemotingCommand request)
        {
            Interlocked.Increment(ref asked);
            return null;
        }
    }

    [Fact]
    public async Task A_list_that_5_3_drops_is_made_up_for_and_a_refused_entry_fails_the_change()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.3");
        var relay = cluster.StartRelay();
        await using var connection = Connect(relay);
        var call = CallOf(connection);
        var master = (await Lookup.AllMastersAsync(call, []))[0];
        await WriteAsync("Same", "First");
        Assert.DoesNotContain(RequestCode.UpdateAndCreateTopic, relay.SentCodes);

        await WriteAsync("Second", "Same");
        Assert.Single(relay.SentCodes, RequestCode.UpdateAndCreateTopic);
        Assert.Contains("Second", await MasterTables.TopicsAsync(call, master.Address));

        var refusal = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => WriteAsync("Third", TopicNames.Schedule));
        Assert.Contains(TopicNames.Schedule, refusal.Message, StringComparison.Ordinal);

        Task WriteAsync(params string[] names) =>
            TopicOps.WriteAsync(call, "failed", [.. names.Select(name => new TopicWrite(master, null, Topic(name)))]);
    }

    [Theory]
    [InlineData("aclEnable=true", "Super", false)]
    [InlineData("authorizationEnabled=true", "Normal", false)]
    [InlineData("authorizationEnabled=true", "Super", true)]
    [InlineData("authorizationEnabled=false", "Normal", true)]
    public async Task Apache_gets_a_list_only_from_an_account_that_may_change_each_topic(string setting, string userType, bool getsList)
    {
        await using var stubs = new StubCluster();
        var gotList = false;
        var address = await stubs.ServeAsync(
            (RequestCode.GetBrokerConfig, request => Answer(request, setting)),
            (RequestCode.AuthGetUser, request => Answer(request, $$"""{"username":"deployer","userType":"{{userType}}"}""")),
            (RequestCode.UpdateAndCreateTopicList, TakeList));
        var call = CallOf(stubs.Connect(new RocketMQClientOptions
        {
            NameServers = [address],
            Credentials = new("deployer", "12345678"),
            RequestTimeout = Eventually.Limit,
        }));
        var master = new BrokerEndpoint("c", "broker-a", 0, address);

        await Assert.ThrowsAsync<RocketMQPartialChangeException>(() =>
            TopicOps.WriteAsync(call, "failed", [new(master, null, Topic("A")), new(master, null, Topic("B"))]));

        Assert.Equal(getsList, gotList);

        RemotingCommand TakeList(RemotingCommand request)
        {
            gotList = true;
            return Answer(request, "");
        }

        static RemotingCommand Answer(RemotingCommand request, string body)
        {
            var answer = request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(body));
            answer.MarkSender(new(LanguageCode.Java, ApacheStub.V5_3_3));
            return answer;
        }
    }

    [Fact]
    public async Task Dead_letters_are_resent_once_with_two_searches_each_also_when_their_offset_is_lost()
    {
        const int Letters = 100;
        await using var cluster = await EmbeddedCluster.StartAsync();
        var relay = cluster.StartRelay();
        var (call, retry, dead) = (CallOf(cluster.Connection), TopicNames.Retry("g0"), TopicNames.Dlq("g0"));
        await SentByAsync(relay, "apply -", FileOf(1));
        await cluster.TopicAsync(1, retry);
        var send = await MessageOps.SendAsync(call, new("t0", "order"u8.ToArray()));
        for (var i = 0; i < Letters; i++) await send.ApplyAsync();
        var client = new PoppingClient(cluster.Connection, cluster.Address(), "t0", "g0");
        foreach (var message in await cluster.ReadAsync("t0", Letters)) await client.GiveUpAsync(message.Record);
        var letters = await cluster.ReadAsync(dead, Letters);
        await MessageOps.ResendAsync(call, new(letters[50].Record), "g0").ApplyAsync();
        await cluster.ReadAsync(retry, 1);

        await using var connection = Connect(relay);
        relay.SentCodes.Clear();
        Assert.Equal((Letters - 1, 0), await DeadLetterOps.ResendAsync(CallOf(connection), "g0", toTopic: false));
        Assert.Equal(2 * (Letters + 1), relay.SentCodes.Count(static code => code == RequestCode.QueryMessage));
        Assert.InRange(relay.SentCodes.Count, 1, Letters * 6);

        await cluster.ReadAsync(retry, Letters);
        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), dead, 0, GroupNames.Tools, 0, Ct);
        Assert.Equal((0, 0), await DeadLetterOps.ResendAsync(call, "g0", toTopic: false));
        Assert.Equal(Letters, (await cluster.ReadAsync(retry)).Count);
    }

    private static TopicConfig Topic(string name) => new() { TopicName = name };

    private static RocketMQConnection Connect(NetworkRelay relay) =>
        new(new RocketMQClientOptions { NameServers = [relay.NameServers], RequestTimeout = Eventually.Limit });

    private static OperationContext CallOf(RocketMQConnection connection) => new(connection, new(connection), new(connection), "test", Ct);

    private static string FileOf(int count, string ofTopics = "") =>
        "topics:\n" + string.Concat(Enumerable.Range(0, count).Select(i => $"  - {{name: t{i}{ofTopics}}}\n"))
        + "groups:\n" + string.Concat(Enumerable.Range(0, count).Select(static i => $"  - name: g{i}\n"));

    /// <summary>Runs a command that must succeed, and returns the codes of its requests.</summary>
    private static async Task<List<int>> SentByAsync(NetworkRelay relay, string command, string input = "")
    {
        relay.SentCodes.Clear();
        var run = await ToolRun.OfAsync(
            host => host with { OpenStreams = () => (new MemoryStream(Encoding.UTF8.GetBytes(input)), Stream.Null) },
            [.. command.Split(' '), "-n", relay.NameServers]);
        Assert.True(run.ExitCode == 0, $"{command} ended with {run.ExitCode}: {run.Errors}");
        return [.. relay.SentCodes];
    }
}
