using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests.Matrix;

/// <summary>Each command and each method of the admin client, in each state of a cluster: see <see cref="MatrixRun"/>.</summary>
/// <remarks>
/// Another test could get the port of a killed broker, to which the matrix still sends changes. The cluster has no controllers, no ACL 1.0
/// and no traces, so the matrix shows only that their calls don't succeed there.
/// </remarks>
[Collection<Alone>]
public sealed class MatrixTests(ITestOutputHelper output)
{
    [Fact]
    public Task No_call_takes_a_part_of_the_cluster_for_the_whole() => RunAsync(null, static async (cluster, run, healthy) =>
    {
        await run.CheckAsync(healthy with { Name = "wrong secret", Account = new("administrator", "mistyped"), Causes = ["signature"] });
        await run.CheckAsync(healthy with { Name = "no permission", Account = new("subject0", "first-secret"), Causes = ["permission"] });
        cluster.Signal(cluster.B, Signals.Stop);
        await run.CheckAsync(WithoutB(cluster, "a master is frozen", healthy) with { TimeoutSeconds = 5 }, callsAtOnce: 48);
    });

    /// <summary>Needs an unpacked release in <c>ROCKETMQ_HOME</c>.</summary>
    [Fact(Explicit = true)]
    public Task No_call_takes_a_part_of_an_Apache_cluster_for_the_whole()
    {
        var distribution = Environment.GetEnvironmentVariable("ROCKETMQ_HOME");
        Assert.SkipWhen(distribution is null, "set ROCKETMQ_HOME to an unpacked Apache RocketMQ");
        return RunAsync(distribution, static (_, _, _) => Task.CompletedTask);
    }

    private static MatrixState WithoutB(MatrixCluster cluster, string name, MatrixState healthy) =>
        healthy with { Name = name, Answering = [cluster.A, cluster.SlaveOfB], Causes = ["broker-b", cluster.B] };

    /// <param name="beforeKill">Checks further states before broker-b is killed.</param>
    private async Task RunAsync(string? distribution, Func<MatrixCluster, MatrixRun, MatrixState, Task> beforeKill)
    {
        await using var cluster = new MatrixCluster(distribution);
        await cluster.StartAsync();
        await using var run = new MatrixRun(cluster);
        await run.PrepareAsync();
        var healthy = new MatrixState("healthy", [cluster.Whole], [cluster.A, cluster.B, cluster.SlaveOfB]);
        var dead = StubCluster.UnusedAddress();
        MatrixState[] withAllBrokers =
        [
            healthy,
            healthy with { Name = "name servers know no broker or one group", NameServers = [cluster.Empty, cluster.Half, cluster.Whole] },
            healthy with { Name = "a name server is down", NameServers = [dead, cluster.Whole], Causes = ["can't connect to " + dead] },
        ];
        foreach (var state in withAllBrokers)
        {
            await run.ReserveAsync(states: 1);
            await run.CheckAsync(state);
        }

        // In the other states, most calls fail and leave their subjects unused.
        await run.ReserveAsync(states: 2);
        await beforeKill(cluster, run, healthy);
        await cluster.KillAsync(cluster.B);
        await run.CheckAsync(WithoutB(cluster, "a master is down", healthy));
        await cluster.KillAsync(cluster.SlaveOfB);
        await run.CheckAsync(WithoutB(cluster, "a group is down", healthy) with { Answering = [cluster.A], Expected = ["broker-b"] });
        output.WriteLine($"{run.Cells} cells");
        Assert.True(run.Problems.IsEmpty, string.Join(Environment.NewLine, run.Problems));
    }
}

[CollectionDefinition(DisableParallelization = true)]
public sealed class Alone;
