using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Restarting;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class ReplicaOperations
{
    private const string Noun = "controller";
    private const string See = "see rocketmq controller replicas";

    private static readonly Input<string> Brokers =
        Inputs.Many("broker", "only this broker group; repeat it for several", InputSubject.Broker);
    private static readonly Input<string> Broker = Inputs.Target("broker", "the broker group", InputSubject.Broker);
    private static readonly Input<long?> Replica =
        Inputs.Number("replica", "the replica's id, as 'controller replicas' lists it", min: 1).AsArgument();
    private static readonly Input<long?> Replicas =
        Replica with { Description = Replica.Description + "; several are possible", IsList = true };

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "replicas", "Lists the replicas of broker groups, and which of them are in sync with their master.", ListAsync)
        {
            Inputs = [Brokers, ControllerLookup.Addresses],
        },
        new(Noun, "elect", "Makes another replica the master of its broker group.", ElectAsync)
        {
            Inputs = [Broker, Replica, ControllerLookup.Addresses],
            PreviewAsync = PreviewElectAsync,
        },
        new(Noun, "forget", "Makes the controllers forget replicas that are gone for good.", ForgetAsync)
        {
            Inputs = [Broker, Replicas, ControllerLookup.Addresses],
            PreviewAsync = PreviewForgetAsync,
        },
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var leader = await ControllerLookup.LeaderAsync(call);
        var names = call.All(Brokers);
        if (names.Count == 0) names = [.. (await call.ViewAsync()).Groups];
        var groups = await call.Admin.Controllers.GetReplicasAsync(leader, names, call.Token);
        if (call.All(Brokers).FirstOrDefault(name => !groups.ContainsKey(name)) is { } missing) throw Missing(missing);
        var table = new AnswerTable(
            "the controllers know no broker group", "broker", "id", "role", "address", "inSync", "alive", "masterEpoch");
        foreach (var (name, group) in groups)
        {
            foreach (var one in All(group))
            {
                var role = one.BrokerId == group.MasterBrokerId ? "master" : "slave";
                table.Add(name, one.BrokerId, role, one.Address, group.InSync.Contains(one), one.IsAlive, (long?)group.MasterEpoch);
            }
        }

        return table;
    }

    private static async Task<IAnswer> ElectAsync(OperationCall call)
    {
        var (led, next) = await NextMasterAsync(call);
        var unfinished = await new MasterElection(call, led.Controller, led.Cluster, led.Replicas, next).RunAsync();
        await ConfirmAsync(call, led, now => ReadBack.FirstDifference(led.Controller, ("the master", next.BrokerId, now?.MasterBrokerId)));
        var made = $"made replica {next.BrokerId} the master of {next.BrokerName}";
        if (unfinished.Count > 0) throw new ToolException(ToolExit.Failed, $"{made}, but {string.Join(". Also, ", unfinished)}");
        return new AnswerFacts(made).With("address", next.Address);
    }

    private static async Task<IAnswer> PreviewElectAsync(OperationCall call)
    {
        var (led, next) = await NextMasterAsync(call);
        var table = new AnswerTable("none", "master", "now", "then");
        table.Add("id", led.Replicas.MasterBrokerId, next.BrokerId);
        table.Add("address", led.Replicas.MasterAddress, next.Address);
        return new AnswerFacts($"would make replica {next.BrokerId} the master of {next.BrokerName}; it takes no messages until then")
            .With("change", table);
    }

    private static async Task<(LedGroup Group, ReplicaIdentity Next)> NextMasterAsync(OperationCall call)
    {
        var led = await GroupAsync(call);
        var next = Find(call, led.Replicas, call.Need(Replica)!.Value);
        var problem = next.BrokerId == led.Replicas.MasterBrokerId ? $"is the master of {next.BrokerName} already"
            : !next.IsAlive ? $"of {next.BrokerName} doesn't run"
            : !led.Replicas.InSync.Contains(next) && !await ElectsUncleanAsync(call, led)
                ? $"of {next.BrokerName} lacks acknowledged messages"
            : null;
        if (problem is not null) throw new ToolException(ToolExit.Failed, $"replica {next.BrokerId} {problem}; {See}");
        // Controllers that elect a replica out of sync have been told to accept a loss.
        if (led.Replicas.InSync.Contains(next)) await SuccessorCheck.DemandAsync(call, led.Replicas, next);
        return (led, next);
    }

    private static async Task<bool> ElectsUncleanAsync(OperationCall call, LedGroup led) =>
        (await call.Admin.Controllers.GetConfigAsync(led.Controller, call.Token))
            .GetValueOrDefault("enableElectUncleanMaster") == "true";

    /// <param name="check">Receives the group as the controllers know it now; null when they have forgotten it.</param>
    private static async Task ConfirmAsync(OperationCall call, LedGroup led, Func<GroupReplicas?, OperationException?> check)
    {
        var name = call.Need(Broker);
        var problem = await ReadBack.UntilAsync(call, async () => check((await call.Admin.Controllers
            .GetReplicasAsync(led.Controller, [name], call.Token)).GetValueOrDefault(name)));
        if (problem is not null) throw problem;
    }

    private static async Task<IAnswer> ForgetAsync(OperationCall call)
    {
        var (led, gone) = await GoneAsync(call);
        await call.Admin.Controllers
            .ForgetReplicasAsync(led.Controller, led.Cluster, call.Need(Broker), [.. gone.Select(static one => one.BrokerId)], call.Token);
        await ConfirmAsync(call, led, now => now is not null
            && All(now).FirstOrDefault(one => gone.Any(old => old.BrokerId == one.BrokerId)) is { } kept
            ? new(Refusals.StillThere, led.Controller, $"replica {kept.BrokerId}")
            : null);
        return new AnswerFacts($"the controllers have forgotten replicas of {call.Need(Broker)}")
            .With("addresses", gone.Select(static one => one.Address));
    }

    private static async Task<IAnswer> PreviewForgetAsync(OperationCall call)
    {
        var (_, gone) = await GoneAsync(call);
        var table = new AnswerTable("none", "id", "address");
        foreach (var one in gone) table.Add(one.BrokerId, one.Address);
        return new AnswerFacts(
            $"would make the controllers forget replicas of {call.Need(Broker)}; Apache's brokers then can't return with their old data")
            .With("replicas", table);
    }

    /// <exception cref="ToolException">A replica still runs, or its group needs it.</exception>
    private static async Task<(LedGroup Group, IReadOnlyList<ReplicaIdentity> Gone)> GoneAsync(OperationCall call)
    {
        var led = await GroupAsync(call);
        var gone = call.All(Replicas).Distinct().Select(id => Find(call, led.Replicas, id!.Value)).ToList();
        if (gone.Find(static one => one.IsAlive) is { } alive)
        {
            throw new ToolException(
                ToolExit.Failed, $"replica {alive.BrokerId} of {alive.BrokerName} runs at {alive.Address}; stop it first");
        }
        // Apache's controllers would then make any replica the master, whether it has the messages or not.
        var inSync = led.Replicas.InSync;
        if (inSync.Count > 0 && inSync.All(gone.Contains) && gone.Count < All(led.Replicas).Count())
        {
            throw new ToolException(
                ToolExit.Failed,
                $"no other replica of {call.Need(Broker)} has all acknowledged messages; start this one again, or forget all replicas");
        }
        return (led, gone);
    }

    private static async Task<LedGroup> GroupAsync(OperationCall call)
    {
        var name = call.Need(Broker);
        var controller = await ControllerLookup.LeaderAsync(call);
        var groups = await call.Admin.Controllers.GetReplicasAsync(controller, [name], call.Token);
        if (!groups.TryGetValue(name, out var replicas)) throw Missing(name);
        var brokers = (await call.ViewAsync()).Nodes;
        // Name servers forget a group without nodes, and its cluster.
        var cluster = (brokers.FirstOrDefault(one => one.BrokerName == name) ?? brokers.FirstOrDefault())?.Cluster;
        return new LedGroup(controller, cluster ?? "", replicas);
    }

    private static ReplicaIdentity Find(OperationCall call, GroupReplicas group, long id) =>
        All(group).FirstOrDefault(one => one.BrokerId == id)
        ?? throw ToolException.NotFound(
            $"{call.Need(Broker)} has no replica {id}; it has {string.Join(", ", All(group).Select(static one => one.BrokerId))}");

    private static IEnumerable<ReplicaIdentity> All(GroupReplicas group) =>
        group.InSync.Concat(group.NotInSync).OrderBy(static one => one.BrokerId);

    private static ToolException Missing(string name) => ToolException.NotFound($"the controllers know no broker group {name}; {See}");

    /// <param name="Controller">The one that leads.</param>
    /// <param name="Replicas">As the controllers know them.</param>
    private sealed record LedGroup(string Controller, string Cluster, GroupReplicas Replicas);
}
