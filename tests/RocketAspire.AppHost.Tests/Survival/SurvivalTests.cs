using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Hosting;
using static RocketAspire.AppHost.Tests.Survival.SurvivalTable;

namespace RocketAspire.AppHost.Tests.Survival;

/// <summary>Checks the table "What survives a failure" of docs/durability.md, on the embedded engine and on Apache RocketMQ.</summary>
/// <remarks>
/// What "continues" or "pauses" must arrive within 100 s, while the node is still down: after two minutes name servers forget a silent
/// broker, which would hide a client that doesn't turn to the slave. What "waits" must not arrive for 20 s. Afterwards all messages must
/// have arrived, those of ordered consumers in order. The suite doesn't tell "pauses" from "continues", and counts no repeats. It begins a
/// failure after the replicas have copied the groups' offsets, and has brokers check transactions every 3 s.
/// </remarks>
public sealed class SurvivalTests
{
    private const string QuickRow = "controller's master killed";

    public static TheoryData<string> Rows => [.. Failures.Where(static row => Regex.IsMatch(row, Variable("ROCKETMQ_FAILURES") ?? ""))];

    public static TheoryData<string> OtherRows => [.. Rows.Select(static row => row.Data).Where(static row => row != QuickRow)];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_suite_knows_each_row_column_and_word_of_the_table()
    {
        await using var work = new Workload("", Ct);
        Assert.Equal(Failure.All.Select(static failure => failure.Name), Failures);
        foreach (var outcomes in Failures.Select(OutcomesOf))
        {
            Assert.Equal(work.Cells.Keys.Append(Workload.Send).Order(), outcomes.Keys.Order());
            Assert.Contains(outcomes[Workload.Send], (string[])[Pauses, Throws, Unacknowledged]);
            Assert.Empty(work.Cells.Keys.Select(cell => outcomes[cell]).Except([Continues, Pauses, Waits]));
        }
    }

    [Fact]
    [Trait("Run", "Long")]
    public Task The_row_of_a_controllers_election_holds_on_the_engine() => A_row_holds_on_the_engine(QuickRow);

    [Theory(SkipTestWithoutData = true)]
    [Trait("Run", "Full")]
    [MemberData(nameof(OtherRows))]
    public Task A_row_holds_on_the_engine(string row) => RunAsync(row, static cluster => cluster.BehaveLike("5.3"));

    [Theory(Explicit = true)]
    [Trait("Run", "Manual")]
    [MemberData(nameof(Rows))]
    public Task A_row_holds_on_Apache(string row)
    {
        if (Variable("ROCKETMQ_IMAGE") is { } image) return RunAsync(row, cluster => cluster.RunAsContainer(image));
        Assert.True(Variable("ROCKETMQ_HOME") is not null, "set ROCKETMQ_IMAGE to an image of Apache RocketMQ 5, or ROCKETMQ_HOME");
        return RunAsync(row, static cluster => cluster.RunAsDistribution());
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static async Task RunAsync(string row, Action<IResourceBuilder<RocketMQClusterResource>> chooseEngine)
    {
        var failure = Failure.All.Single(one => one.Name == row);
        await using var app = await RunningApplication.StartAsync(cluster =>
        {
            chooseEngine(cluster.WithConsole(false).WithApacheDashboard(false));
            failure.Shape(cluster);
            Workload.Declare(cluster);
        });
        var nameServers = await app.ConnectionStringAsync("rocketmq");
        await using var connection = new RocketMQConnection(
            new RocketMQClientOptions { NameServers = [.. nameServers.Split(';')], RequestTimeout = TimeSpan.FromSeconds(30) });
        await using var work = new Workload(nameServers, Ct);

        await new SurvivalRun(failure, app.RocketMQ, new RocketMQAdmin(connection), work, Ct).RunAsync();
    }
}
