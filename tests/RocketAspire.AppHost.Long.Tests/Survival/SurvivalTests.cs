using System.Text.RegularExpressions;
using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using static RocketAspire.AppHost.Long.Tests.Survival.SurvivalTable;

namespace RocketAspire.AppHost.Long.Tests.Survival;

/// <summary>Checks the table "What survives a failure" of docs/durability.md, on the embedded engine and on Apache RocketMQ.</summary>
/// <remarks>
/// What "continues" or "pauses" must arrive within 100 s, while the node is still down: after two minutes name servers forget a silent
/// broker, which would hide a client that doesn't turn to the slave. What "waits" must not arrive for 20 s. Afterwards all messages must
/// have arrived, those of ordered consumers in order. The suite doesn't tell "pauses" from "continues", and counts no repeats. It begins a
/// failure after the replicas have copied the groups' offsets, and has brokers check transactions every 3 s.
/// </remarks>
[Collection("mostly waiting")]
public sealed class SurvivalTests
{
    public static TheoryData<string> Rows => [.. Failures.Where(static row => Regex.IsMatch(row, Variable("ROCKETMQ_FAILURES") ?? ""))];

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

    [Theory]
    [MemberData(nameof(Rows))]
    public Task A_row_holds_on_the_engine(string row) => RunAsync(row, static cluster => cluster.BehaveLike("5.3"));

    [Theory(Explicit = true)]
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
