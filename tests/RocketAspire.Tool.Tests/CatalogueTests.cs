using RocketAspire.Testing;
using RocketAspire.Tool.Declarations;

namespace RocketAspire.Tool.Tests;

/// <summary>Each operation tells the truth: see <see cref="CatalogueWalk.CheckAsync"/>.</summary>
public sealed class CatalogueTests
{
    /// <summary>Tests of their own cover these, because they need accounts, controllers, connected clients or much time.</summary>
    private static readonly string[] Elsewhere = ["account", "controller", "message tail", "group why", "broker drain"];

    /// <summary>
    /// The exit codes on 4.9, on 5.3, on a release with all features, and there while the master of broker-b is down. A dash leaves the
    /// line out. A tilde marks a change whose success doesn't show in the cluster's state.
    /// </summary>
    private static readonly string[] Lines =
    [
        "0003 topic list", "0003 topic show Walked", "0003 topic route Walked", "0003 topic create Made --queues 2",
        "1113 topic create Walked", "2222 topic create a.b", "2222 topic create SCHEDULE_TOPIC_XXXX",
            "4444 topic create New --broker broker-x",
        "1103 topic create Urgent --kind priority", "1003 topic create Timed --attribute reserve.time=5",
            "2223 topic create Odd --attribute odd=1",
        "0000 topic create Copied --queues 1 --broker broker-a", "0003 topic update Walked --queues 3",
            "1113 topic update Walked --read-queues 1",
        "000- topic update Made --permission r", "000- topic delete Made", "---3 topic delete Walked", "4444 topic delete Absent",
            "0003 ~topic clean",

        "0003 group list", "0003 group show pulling", "0003 group show popping", "4403 group show reading", "0000 group clients popping",
        "4444 group client pulling nobody", "0003 group create made --max-retries 3", "1113 group create pulling",
            "1003 group create sorted --order on",
        "1103 group create fair --attribute priority.factor=50", "0003 group update pulling --max-retries 5",
            "4403 group update reading --max-retries 5",
        "1003 group mode copying Walked pop", "4444 group mode absent Walked pop", "000- group delete made", "---3 group delete pulling",

        "0003 offset list pulling", "4403 offset list reading", "4444 offset list pulling --topic Absent",
            "0003 offset reset pulling Walked --to end --yes",
        "2222 offset reset pulling Walked --to 1.5", "4403 offset reset reading Chat --to end --yes",
        "0003 offset clone pulling copying --yes",
        "4444 offset clone pulling mistyped", "-113 offset clone pulling popping",
            "0000 offset set pulling Walked --broker broker-a --queue 0 --offset 1 --yes",
        "2222 offset set pulling Walked --broker broker-a --queue 0 --offset 99",
            "4411 offset set reading Chat --broker broker-a --queue 0 --offset 0",

        "0000 message send Walked @text", "1111 message send Walked x --priority 1", "1--- message send Walked x --delay 1h",
        "-222 message send Walked x --delay 9d", "2222 message send Walked x --delay-level 99",
            "1111 message send Walked x --lite-topic s1",
        "2222 message send Walked x --property a=1 --property a=2", "0000 message find Walked --key k",
            "0000 message show ID --topic Walked",
        "4444 message find Walked --broker broker-a --queue 9", "4444 message trace nothing", "0000 message resend ID --topic Walked",
        "0000 message resend ID --topic Walked --group pulling", "0000 message resend --all --group pulling",
        "0000 ~message resend --all --group pulling", "4411 message resend ID --topic Walked --group reading",
        "1111 message deliver ID --topic Walked --group pulling", "0003 message export Walked", "0000 message import Copied",
        "000- message copy Walked --to-topic Copied", "2222 message copy Walked", "4444 message copy Walked --to-topic Absent",

        "0003 broker list", "0000 broker show broker-a", "1111 broker epochs broker-a", "0000 broker config broker-a",
            "0003 broker producers",
        "0003 broker stats", "0003 broker set broker-b fileReservedTime=48", "2222 broker set broker-a fileReservedTime=abc",
        "4444 broker set broker-a nosuchKey=1", "0003 broker writable broker-b off", "0003 broker writable broker-b on",
            "0003 ~broker clean queues --yes",

        "0000 name-server list", "0000 name-server config", "0000 name-server set orderMessageEnable=true",
            "4444 name-server set nosuchKey=1",
        "2222 name-server set orderMessageEnable=abc", "1111 name-server set kvConfigPath=x", "0000 name-server put-value WALK a b",
        "0000 name-server values WALK", "0000 name-server delete-value WALK a", "4444 name-server delete-value WALK a",

        "0003 export", "1113 diff FILE", "0003 apply FILE", "0003 ~apply FILE", "0003 diff FILE",
    ];

    [Fact]
    public void The_walk_has_each_operation()
    {
        var names = OperationCatalogue.All.Concat(DeclarationOperations.Operations).Select(static one => $"{one.Noun} {one.Verb}".Trim());
        Assert.DoesNotContain(names, static name => !Elsewhere.Any(other => name.StartsWith(other, StringComparison.Ordinal))
            && !Lines.Any(line => line[5..].TrimStart('~').StartsWith(name, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_operation_reports_what_is_in_force(bool isMasterDown)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, SlavesPerMaster = isMasterDown ? 1 : 0 }, Ct);
        await WalkAsync(server.ConnectionString, isMasterDown ? server.Brokers.Single(static one => one.Name == "broker-b").StopAsync
            : null);
    }

    internal static async Task WalkAsync(string nameServers, Func<Task>? stopMaster, bool isApache = false)
    {
        await using var walk = new CatalogueWalk(nameServers);
        await walk.PrepareAsync();
        if (isApache && !walk.Is50) await walk.WaitForHalfTopicAsync();
        var column = stopMaster is not null ? 3 : walk.Is54 ? 2 : walk.Is50 ? 1 : 0;
        if (column is 1 or 2)
        {
            while (await walk.PopAsync() > 0) continue;
            await walk.CheckAsync("message resend --all --group popping", 0);
            await TestSupport.Eventually.TrueAsync("the popping group's dead letter", async () => await walk.PopAsync() == 1);
        }

        if (stopMaster is not null) await stopMaster();
        foreach (var line in Lines.Where(line => line[column] != '-'))
            await walk.CheckAsync(line[5..].TrimStart('~'), line[column] - '0', changes: line[5] != '~');
        Assert.True(walk.Problems.Count == 0, string.Join(Environment.NewLine, walk.Problems));
    }
}
