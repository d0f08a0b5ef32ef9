using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Matrix;

/// <summary>Each command and each method of the admin client, in each state of a cluster: see <see cref="MatrixRun"/>.</summary>
/// <remarks>
/// Another test could get the port of a killed broker, to which the matrix still sends changes. The cluster has no controllers, no ACL 1.0
/// and no traces, so the matrix shows only that their calls don't succeed there.
/// </remarks>
[Collection<AloneInTheProcess>]
public sealed class MatrixTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Run", "Long")]
    public Task No_call_takes_a_part_of_the_cluster_for_the_whole() => RunAsync(null, 3, static async (cluster, run, healthy) =>
    {
        await run.CheckAsync(Behind(cluster.Half, "a name server knows one group", healthy));
        await StopBAsync(cluster, run, healthy);
    });

    [Fact]
    [Trait("Run", "Full")]
    public Task No_call_hides_a_name_server_or_a_refusal() => RunAsync(null, 4, static async (cluster, run, healthy) =>
    {
        await CheckNameServersAsync(cluster, run, healthy);
        await run.CheckAsync(healthy with { Name = "wrong secret", Account = new("administrator", "mistyped"), Causes = ["signature"] });
        await run.CheckAsync(healthy with { Name = "no permission", Account = new("subject0", "first-secret"), Causes = ["permission"] });
    });

    [Fact]
    [Trait("Run", "Full")]
    public Task No_call_hides_a_frozen_master() => RunAsync(null, 1, static async (cluster, run, healthy) =>
    {
        cluster.Signal(cluster.B, Signals.Stop);
        await run.CheckAsync(WithoutB(cluster, "a master is frozen", healthy) with { TimeoutSeconds = 2 });
    });

    /// <summary>Needs an unpacked release in <c>ROCKETMQ_HOME</c>.</summary>
    [Fact(Explicit = true)]
    [Trait("Run", "Manual")]
    public Task No_call_takes_a_part_of_an_Apache_cluster_for_the_whole()
    {
        var distribution = Environment.GetEnvironmentVariable("ROCKETMQ_HOME");
        Assert.SkipWhen(distribution is null, "set ROCKETMQ_HOME to an unpacked Apache RocketMQ");
        return RunAsync(distribution, 5, static async (cluster, run, healthy) =>
        {
            await run.CheckAsync(Behind(cluster.Half, "a name server knows one group", healthy));
            await CheckNameServersAsync(cluster, run, healthy);
            await StopBAsync(cluster, run, healthy);
        });
    }

    private static MatrixState Behind(string first, string name, MatrixState healthy) =>
        healthy with { Name = name, NameServers = [first, .. healthy.NameServers] };

    private static MatrixState WithoutB(MatrixCluster cluster, string name, MatrixState healthy) =>
        healthy with { Name = name, Answering = [cluster.A, cluster.SlaveOfB], Causes = ["broker-b", cluster.B] };

    private static async Task CheckNameServersAsync(MatrixCluster cluster, MatrixRun run, MatrixState healthy)
    {
        await run.CheckAsync(Behind(cluster.Empty, "a name server knows no broker", healthy));
        var dead = StubCluster.UnusedAddress();
        await run.CheckAsync(Behind(dead, "a name server is down", healthy) with { Causes = ["can't connect to " + dead] });
    }

    private static async Task StopBAsync(MatrixCluster cluster, MatrixRun run, MatrixState healthy)
    {
        await cluster.KillAsync(cluster.B);
        await run.CheckAsync(WithoutB(cluster, "a master is down", healthy));
        await cluster.KillAsync(cluster.SlaveOfB);
        await run.CheckAsync(WithoutB(cluster, "a group is down", healthy) with { Answering = [cluster.A], Expected = ["broker-b"] });
    }

    /// <param name="states">The number of states that <paramref name="check"/> checks.</param>
    private async Task RunAsync(string? distribution, int states, Func<MatrixCluster, MatrixRun, MatrixState, Task> check)
    {
        await using var cluster = new MatrixCluster(distribution);
        await cluster.StartAsync();
        await using var run = new MatrixRun(cluster);
        await run.PrepareAsync(states + 1);
        var healthy = new MatrixState("healthy", [cluster.Whole], [cluster.A, cluster.B, cluster.SlaveOfB]);
        await run.CheckAsync(healthy);
        await check(cluster, run, healthy);
        output.WriteLine($"{run.Cells} cells");
        Assert.True(run.Problems.Count == 0, string.Join(Environment.NewLine, run.Problems));
    }
}
