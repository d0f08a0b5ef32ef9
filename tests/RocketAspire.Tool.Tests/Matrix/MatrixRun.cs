using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Matrix;

/// <summary>
/// Runs each call in each state, and compares it with the same call on the healthy cluster. A change that succeeds must have changed the
/// same facts on the same nodes. A read must show broker-b's part, or name what is missing.
/// </summary>
internal sealed class MatrixRun(MatrixCluster cluster) : IAsyncDisposable
{
    private static readonly string[] PartsOfB = ["broker-b", MatrixSubjects.OnlyOnB];

    /// <summary>These need controllers, ACL 1.0, traces or a half message, so they may fail on the healthy cluster.</summary>
    private static readonly string[] Unsupported =
        ["controller", "Controllers.", "broker epochs", "Brokers.GetEpochs", "Acl.", "message trace", "Messages.ResumeHalf"];

    private static readonly string[] Since53 = ["account", "Users.", "group mode"];

    /// <summary>These answer what the name servers list, and no public constructor lets them expect a group.</summary>
    private static readonly string[] OfNameServers = ["Admin.GetClusterInfo", "Admin.GetRoute", "Admin.GetTopics"];

    private readonly List<MatrixCall> _calls = [.. MatrixCommands.All, .. MatrixMethods.All];
    private readonly Dictionary<MatrixCall, (MatrixResult Result, List<string> Changed)> _healthy = [];
    private readonly Queue<MatrixSubjects> _unused = [];
    private MatrixSubjects _read = null!;
    private MatrixSubjects _consumed = null!;
    private RocketMQConsumer? _consumer;

    public List<string> Problems { get; } = [];

    public int Cells { get; private set; }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    /// <summary>Creates the subjects of all cells while the cluster is whole. The first state that is checked must be healthy.</summary>
    public async Task PrepareAsync(int states)
    {
        var (admin, name) = (cluster.Admin, MatrixSubjects.OnlyOnB);
        (_read, _consumed) = (await new MatrixSubjects(cluster, 0).CreateAsync(), await new MatrixSubjects(cluster, 1).CreateAsync());
        await admin.Topics.CreateOrUpdateAsync(new() { TopicName = name, ReadQueueNums = 1, WriteQueueNums = 1 }, ["broker-b"], Ct);
        await admin.Groups.CreateOrUpdateAsync(new() { GroupName = name }, ["broker-b"], Ct);
        await admin.Groups.SetOffsetAsync(cluster.B, _read.Name, 0, name, 1, Ct);
        for (var i = 0; i < states * _calls.Count(static call => call is { IsChange: true, NeedsClient: false }); i++)
            _unused.Enqueue(await new MatrixSubjects(cluster, i + 2).CreateAsync());
        await Eventually.TrueAsync(
            "the routes",
            async () => await admin.GetRouteAsync(TopicNames.Dlq(_unused.Last().Name), Ct) is { QueueDatas.Count: 2 },
            Eventually.LongestHold);

        RocketMQConsumerOptions options = new()
        {
            NameServers = cluster.Whole,
            Credentials = MatrixCluster.Account,
            Group = _consumed.Name,
            Subscriptions = [_consumed.Name],
        };
        _consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), cancellationToken: Ct);
        await Eventually.TrueAsync(
            "the consumer", async () => (await admin.Groups.GetProgressAsync(_consumed.Name, null, Ct)).Backlog == 0);
        _consumed.Client = (await admin.Groups.GetConnectionsAsync(_consumed.Name, Ct))!.Connections[0].ClientId;
    }

    public async Task CheckAsync(MatrixState state)
    {
        foreach (var call in _calls)
        {
            var on = call.NeedsClient ? _consumed : call.IsChange ? _unused.Dequeue() : _read;
            var before = call.IsChange ? await on.FactsAsync(state.Answering) : [];
            var result = await call.RunAsync(on, state);
            var after = call.IsChange ? await on.FactsAsync(state.Answering) : [];
            var changed = after.Except(before).Select(static fact => fact.Key).ToList();
            var problem = _healthy.TryAdd(call, (result, changed)) ? JudgeHealthy(call, result) : Judge(call, state, result, changed);
            if (problem is not null)
                Problems.Add($"{state.Name}: {call.Name}: {problem}. Exit code {result.ExitCode}: {result.Remarks.Trim()}");
            Cells++;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_consumer is not null) await _consumer.DisposeAsync();
    }

    private static bool IsOneOf(MatrixCall call, string[] names) => names.Any(name => call.Name.StartsWith(name, StringComparison.Ordinal));

    private string? JudgeHealthy(MatrixCall call, MatrixResult result) =>
        result.ExitCode == 0 || IsOneOf(call, Unsupported) || (!cluster.Is53 && IsOneOf(call, Since53)) ? null : "it fails";

    private string? Judge(MatrixCall call, MatrixState state, MatrixResult result, List<string> changed)
    {
        var (healthy, usual) = _healthy[call];
        if (healthy.ExitCode != 0) return result.ExitCode == 0 ? "it succeeds only here" : null;
        var namesCause = state.Causes.Any(cause => result.Remarks.Contains(cause, StringComparison.OrdinalIgnoreCase));
        var missed = usual.Except(changed).ToList();
        if (result.ExitCode == 0)
        {
            if (missed.Count > 0) return $"false success, because it didn't change {string.Join(", ", missed)}";
            var isPartial = !call.IsChange && PartsOfB.Any(part => healthy.Answer.Contains(part) && !result.Answer.Contains(part));
            var isExcused = namesCause || (state.Expected is not [] && IsOneOf(call, OfNameServers));
            return isPartial && !isExcused ? "a part of the answer is missing, without a note" : null;
        }

        if (!namesCause) return "it fails without naming the cause";
        if (state.Account != MatrixCluster.Account) return result.ExitCode == ToolExit.NotFound ? "it says 'not found'" : null;
        if (result.ExitCode != ToolExit.Unreachable) return "it has another exit code than 3";
        if (state.Expected is not [] && missed.Contains("a: resent letters")) return "it left the dead letters of the broker that runs";
        return missed.Contains("a: account NAME") ? "the change of access didn't reach the broker that runs" : null;
    }
}
