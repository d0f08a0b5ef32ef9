using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

internal enum StepKind
{
    /// <summary>No send may throw.</summary>
    Planned,

    /// <summary>A planned step while only one broker group takes messages, so sends may pause.</summary>
    Lone,

    /// <summary>Sends may pause, and the cluster needs time to heal.</summary>
    Fault,
}

/// <summary>Runs the steps of a life, and the same checks after each. It collects their failures, so that one run shows them all.</summary>
/// <param name="limit">How long clients may take to catch up, and the cluster to heal.</param>
internal sealed class StepChecks(Site site, Ledger ledger, RocketMQAdmin admin, ProgressLog log, TimeSpan limit)
{
    /// <summary>Reaches each queue several times.</summary>
    private const int SomeOrders = 40;

    private readonly OffsetChecks _offsets = new(admin, ledger);
    private readonly List<string> _failures = [];
    private readonly List<string> _figures =
        ["| step | acknowledged | thrown | not SEND_OK | repeated | longest pause | duration |", "|---|---|---|---|---|---|---|"];

    public Catalogue Catalogue { get; } = new(admin);

    /// <summary>The consumer groups that have started, and whether each still runs.</summary>
    public Dictionary<string, bool> Groups { get; } = [];

    /// <summary>
    /// How long a popped order may still come again. A pop moves the offset at once, and Apache's leader answers an acknowledgement with
    /// success also when it can't store it during a handover. The order then returns after its invisible time.
    /// </summary>
    public TimeSpan PopSettles { get; set; }

    public async Task RunAsync(string step, StepKind kind, Func<Task> act)
    {
        log.Write($"==== {step}");
        var start = Stopwatch.GetTimestamp();
        var problems = new List<string>();
        try
        {
            await act();
            problems.AddRange(await CheckAsync(kind));
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Later steps build on this one.
            await EndAsync(step, kind, start, [$"the step broke off: {e}"]);
            AssertAllHeld();
        }

        await EndAsync(step, kind, start, problems);
    }

    /// <summary>Waits for more orders, and until each group stands where it must.</summary>
    /// <returns>The orders that were checked, and what still was wrong at the limit.</returns>
    public async Task<(IReadOnlyList<StoredOrder> Orders, List<string> Problems)> CatchUpAsync()
    {
        var wanted = ledger.Orders.Count + SomeOrders;
        await Eventually.TrueAsync("more acknowledged orders", () => ledger.Orders.Count >= wanted, limit);
        var orders = ledger.Orders;
        var problems = await UntilNoneAsync(async () =>
            [.. (await Task.WhenAll(Groups.Select(group => _offsets.ProblemsAsync(group.Key, group.Value, orders)))).SelectMany(Itself)]);
        return (orders, problems);

        static List<string> Itself(List<string> list) => list;
    }

    /// <summary>Repeats a look while it finds problems or a node doesn't answer.</summary>
    /// <returns>What the last look has found.</returns>
    public async Task<List<string>> UntilNoneAsync(Func<Task<List<string>>> look)
    {
        using var timer = new PeriodicTimer(limit / 200);
        var start = Stopwatch.GetTimestamp();
        while (true)
        {
            List<string> problems;
            try
            {
                problems = await look();
            }
            catch (Exception e) when (PollingClients.IsFailedCall(e))
            {
                problems = [e.Message];
            }

            if (problems.Count == 0 || Stopwatch.GetElapsedTime(start) > limit) return problems;
            await timer.WaitForNextTickAsync(Ct);
        }
    }

    public async Task<List<string>> VerifyAsync(int code = 0, string words = "")
    {
        var run = await site.ToolAsync(["verify", site.Output, .. site.RestartOptions]);
        var isRight = run.Code == code && run.Output.Contains(words, StringComparison.Ordinal);
        return isRight ? [] : [$"verify must end with {code} and say '{words}', but ended with {run.Code}:\n{run.Output}"];
    }

    /// <summary>Notes failures that don't hinder later steps.</summary>
    public void Note(IEnumerable<string> problems)
    {
        foreach (var problem in problems)
        {
            log.Write("FAILED " + problem);
            _failures.Add(problem);
        }
    }

    public void AssertAllHeld()
    {
        var figures = string.Join('\n', _figures);
        log.Write($"{_failures.Count} failures\n{figures}");
        TestContext.Current.TestOutputHelper!.WriteLine(figures);
        Assert.True(_failures.Count == 0, $"{string.Join('\n', _failures)}\nThe progress and the logs are in {log.Folder}");
    }

    private async Task<List<string>> CheckAsync(StepKind kind)
    {
        log.Write("checks");
        var (orders, problems) = await CatchUpAsync();
        // Verify waits until the replicas have the committed offsets. From then on, no failover may repeat these orders.
        problems.AddRange(kind == StepKind.Fault ? await UntilNoneAsync(() => VerifyAsync()) : await VerifyAsync());
        foreach (var (group, _) in Groups.Where(static group => group.Value))
            ledger.AddToHistory(group, orders, group == Catalogue.PopGroup ? PopSettles : TimeSpan.Zero);
        problems.AddRange(await Catalogue.DifferencesAsync());
        return problems;
    }

    private async Task EndAsync(string step, StepKind kind, long start, List<string> problems)
    {
        var seen = ledger.EndStep();
        if (kind == StepKind.Planned && seen.Thrown.Count > 0)
            problems.Add($"{seen.Thrown.Count} sends threw; the first: {seen.Thrown[0]}; the last: {seen.Thrown[^1]}");
        problems.AddRange(seen.RepeatedHistory.GroupBy(static one => one.Group, static one => one.Number)
            .Select(static group => $"{group.Key} repeated {group.Count()} orders of its history, from {group.Min()} to {group.Max()}"));
        _figures.Add($"| {step} | {seen.Acknowledged} | {seen.Thrown.Count} | {seen.NotOk} | {seen.Repeated} "
            + $"| {seen.LongestPause.TotalSeconds:0.0} s | {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s |");
        log.Write(_figures[^1]);
        if (problems.Count == 0) return;
        Note(problems.Select(problem => $"{step}: {problem}"));
        _failures.Add($"{step}: the nodes' last warnings and errors:\n{await site.TroubleAsync()}");
    }
}
