using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests.Matrix;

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
    private readonly ConcurrentDictionary<MatrixCall, (MatrixResult Result, List<string> Changed)> _healthy = [];
    private readonly ConcurrentQueue<MatrixSubjects> _unused = [];
    private int _created;
    private MatrixSubjects _read = null!;
    private MatrixSubjects _consumed = null!;
    private RocketMQConsumer? _consumer;

    public ConcurrentQueue<string> Problems { get; } = [];

    public int Cells { get; private set; }

    /// <summary>The first state that is checked afterwards must be healthy.</summary>
    public async Task PrepareAsync()
    {
        var (admin, name) = (cluster.Admin, MatrixSubjects.OnlyOnB);
        (_read, _consumed) = (await CreateAsync(), await CreateAsync());
        await admin.Topics.CreateOrUpdateAsync(new() { TopicName = name, ReadQueueNums = 1, WriteQueueNums = 1 }, ["broker-b"], Ct);
        await admin.Groups.CreateOrUpdateAsync(new() { GroupName = name }, ["broker-b"], Ct);
        await admin.Groups.SetOffsetAsync(cluster.B, _read.Name, 0, name, 1, Ct);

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

    /// <summary>Provides unused subjects for each change in so many states. The cluster must be whole.</summary>
    public async Task ReserveAsync(int states)
    {
        while (_unused.Count < states * _calls.Count(static call => call is { IsChange: true, NeedsClient: false }))
            _unused.Enqueue(await CreateAsync());
        await Eventually.TrueAsync(
            "the routes",
            async () => await cluster.Admin.GetRouteAsync(TopicNames.Dlq(_unused.Last().Name), Ct) is { QueueDatas.Count: 2 },
            Eventually.LongestHold);
    }

    /// <param name="callsAtOnce">More than one for a state in which calls wait for timeouts.</param>
    public async Task CheckAsync(MatrixState state, int callsAtOnce = 1)
    {
        var limit = new ParallelOptions { MaxDegreeOfParallelism = callsAtOnce, CancellationToken = Ct };
        await Parallel.ForEachAsync(_calls, limit, async (call, _) => await CheckAsync(call, state));
        Cells += _calls.Count;
    }

    public async ValueTask DisposeAsync()
    {
        if (_consumer is not null) await _consumer.DisposeAsync();
    }

    private static bool IsOneOf(MatrixCall call, string[] names) => names.Any(name => call.Name.StartsWith(name, StringComparison.Ordinal));

    private Task<MatrixSubjects> CreateAsync() => new MatrixSubjects(cluster, _created++).CreateAsync();

    private async Task CheckAsync(MatrixCall call, MatrixState state)
    {
        var on = call.NeedsClient ? _consumed : _read;
        var needsOwn = call is { IsChange: true, NeedsClient: false };
        if (needsOwn && !_unused.TryDequeue(out on)) throw new InvalidOperationException($"no subject is left in: {state.Name}");
        var before = call.IsChange ? await on.FactsAsync(state.Answering) : [];
        var result = await call.RunAsync(on, state);
        var after = call.IsChange ? await on.FactsAsync(state.Answering) : [];
        var changed = after.Except(before).Select(static fact => fact.Key).ToList();
        if (needsOwn && result.ExitCode != 0 && changed.Count == 0) _unused.Enqueue(on);
        var problem = _healthy.TryAdd(call, (result, changed)) ? JudgeHealthy(call, result) : Judge(call, state, result, changed);
        if (problem is not null)
            Problems.Enqueue($"{state.Name}: {call.Name}: {problem}. Exit code {result.ExitCode}: {result.Remarks.Trim()}");
    }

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
