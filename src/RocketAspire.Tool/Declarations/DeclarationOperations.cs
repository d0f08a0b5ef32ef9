using System.Runtime.ExceptionServices;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Declarations;

internal static class DeclarationOperations
{
    private static readonly Input<string> File = Inputs.Target("file", "a YAML file as rocketmq export writes it; - reads standard input");
    private static readonly Input<bool> Schema = Inputs.Flag("schema", "write the file's JSON schema instead, for editors");
    private static readonly Input<bool> Shrink = Inputs.Flag("shrink", "allow fewer queues; those with unread messages stay readable");
    private static readonly Input<bool> Prune =
        Inputs.Flag("prune", "delete the topics, groups and permissions that the file doesn't list, with their messages and offsets");

    private static readonly Input<bool> WithoutAccounts = Inputs.Flag("without-accounts", "leave accounts and permissions out");

    private static readonly Input<string> Prefix =
        Inputs.Many("prefix", "only topics, groups and accounts whose names start with this text; repeat it for several");

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new("", "export", "Writes topics, groups and permissions as YAML, without secrets.", ExportAsync)
        {
            Inputs = [Prefix, WithoutAccounts, Schema],
            IsLocal = true,
        },
        new("", "diff", "Compares the cluster with a topics file; exit code 1 when apply would change something.", DiffAsync)
        {
            Inputs = [File, Shrink, Prune, Prefix, WithoutAccounts],
            DefaultAccount = static values => new SecretsBeside(values.Find(File.Name)[0]).Account,
            IsLocal = true,
        },
        new("", "apply", "Applies a topics file; deletes only with --prune, and shrinks only with --shrink.", ApplyAsync)
        {
            Inputs = [File, Shrink, Prune, Prefix, WithoutAccounts, Consent.Yes],
            DefaultAccount = static values => new SecretsBeside(values.Find(File.Name)[0]).Account,
            IsLocal = true,
        },
    ];

    private static async Task<IAnswer> ExportAsync(OperationCall call)
    {
        call.Host!.Output.Write(call.Get(Schema) ? TopicsFile.Schema
            : TopicsFile.Write(await DescribeAsync(call)));
        return new WrittenAnswer();
    }

    private static async Task<DeclarationSet> DescribeAsync(OperationCall call)
    {
        var owns = ScopeOf(call);
        var live = await LiveTables.ReadAsync(call, []) with { Owns = owns };
        var accounts = call.Get(WithoutAccounts) ? null : await LiveAccounts.ReadAsync(call) with { Owns = owns };
        if (accounts is { Version: > 0, Nodes: [] }) call.Note("these brokers list no accounts, so the file has none");
        var file = new DeclarationSet([.. live.TopicNames.Select(name => live.DescribeTopic(name, call.Note))],
            [.. live.Groups.Select(name => live.DescribeGroup(name, call.Note))], accounts is { Nodes: [_, ..] } ? [.. accounts.All]
                : null);
        await Omissions.NoteAsync(call, live, accounts, file);
        return file;
    }

    private static Predicate<string> ScopeOf(OperationCall call)
    {
        var prefixes = call.All(Prefix);
        // A script's variable that is not set must not widen --prune to the whole cluster.
        return prefixes.Any(string.IsNullOrWhiteSpace) ? throw ToolException.WrongArgument("--prefix is empty")
            : name => prefixes.Count == 0 || prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    private static async Task<IAnswer> DiffAsync(OperationCall call)
    {
        var drift = await CompareFileAsync(call);
        foreach (var obstacle in drift.Obstacles) call.Note("apply would refuse: " + obstacle.Message);
        if (drift.Count > 0 || drift.Obstacles.Count > 0) call.Session.ExitCode = ToolExit.Failed;
        return Answer(drift, "differ from the file").With("cluster", call.Session.Name);
    }

    private static async Task<Proposal> ApplyAsync(OperationCall call)
    {
        var (pace, done) = (new Pace(call, "made") { Unit = "changes" }, 0);
        var drift = await CompareFileAsync(call with { Advance = () => pace.Report(Interlocked.Increment(ref done), null) });
        if (drift.Obstacles is [var first, ..]) ExceptionDispatchInfo.Throw(first);
        return new Proposal(() => Task.FromResult<IAnswer>(Answer(drift, "would change")), async () =>
        {
            try
            {
                foreach (var step in drift.Steps) await step();
            }
            catch (Exception e) when (Pace.Explains(e))
            {
                throw Pace.Stopped(e, "a part of the file may be applied: rocketmq diff shows the rest, and apply can run again");
            }

            return Answer(drift, "have changed");
        }).AskingFirst(call);
    }

    private static AnswerFacts Answer(Drift drift, string verb) => new AnswerFacts(
        drift.Count > 0 ? $"{drift.Count} of the topics, groups and accounts {verb}"
        : drift.Obstacles.Count > 0 ? "the file doesn't fit this cluster"
        : "the registered broker groups have all that the file declares")
    { Loss = drift.Loss }.With("brokers", drift.Brokers).With("differences", drift.ToTable());

    private static async Task<Drift> CompareFileAsync(OperationCall call)
    {
        var path = call.Need(File);
        var file = path == "-" ? TopicsFile.Read(call.Host!.OpenStreams().Input, "standard input")
            : TopicsFile.Read(Path.GetFullPath(path), path);
        var owns = ScopeOf(call);
        var owned = new DeclarationSet(Within(file.Topics, static one => one.Name), Within(file.Groups, static one => one.Name),
            call.Get(WithoutAccounts) ? null : Within(file.Accounts, static one => one.Name));
        if (path != "-") await RecordBeside.ExpectAsync(call, Path.GetFullPath(path), owned.Accounts is [_, ..]);
        return await CompareAsync(call, owned, AccountDrift.AreOfFirstRelease(file.Accounts));

        List<T>? Within<T>(IReadOnlyList<T>? items, Func<T, string> nameOf)
        {
            if (items?.Select(nameOf).Where(name => !owns(name)).ToList() is [_, ..] others)
                call.Note($"--prefix leaves out these entries of the file: {NameList.Few(others)}");
            return items?.Where(one => owns(nameOf(one))).ToList();
        }
    }

    public static async Task<Drift> CompareAsync(OperationCall call, DeclarationSet file, bool keepsUnlisted = false)
    {
        var tables = await LiveTables.ReadAsync(call, file.Topics ?? []) with { Owns = ScopeOf(call) };
        var drift = new Drift { Brokers = [.. tables.Masters.Select(static one => one.Broker.BrokerName)] };
        await new TableDrift(call, tables, drift, call.Get(Shrink), call.Get(Prune)).AddAsync(file);
        if (file.Accounts is not { } accounts) return drift;
        var live = await LiveAccounts.ReadAsync(call) with { Owns = tables.Owns };
        var ofAccounts = new AccountDrift(call, live, drift, call.Get(Prune), new(call.Need(File))) { KeepsUnlisted = keepsUnlisted };
        await ofAccounts.AddAsync(accounts);
        return drift;
    }
}
