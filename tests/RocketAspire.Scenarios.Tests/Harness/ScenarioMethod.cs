using System.Diagnostics;
using System.Reflection;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <param name="Observation">The text for the table; null when the scenario failed.</param>
/// <param name="Failure">Why it failed, with the warnings of its clients.</param>
internal sealed record Outcome(ScenarioMethod Method, string? Observation, string? Failure, TimeSpan Took);

internal sealed class ScenarioMethod(MethodInfo method)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    /// <summary>All scenarios, by folder and class, and then in the order of their file.</summary>
    public static IReadOnlyList<ScenarioMethod> All { get; } =
    [
        .. typeof(ScenarioMethod).Assembly.GetTypes()
            .OrderBy(static type => type.FullName, StringComparer.Ordinal)
            .SelectMany(static type => type.GetMethods(BindingFlags.Public | BindingFlags.Static).OrderBy(static one => one.MetadataToken))
            .Where(static method => method.IsDefined(typeof(ScenarioAttribute)))
            .Select(static method => new ScenarioMethod(method)),
    ];

    /// <summary>The scenarios whose names contain one of the texts in <c>ROCKETMQ_SCENARIOS</c>; without it, all.</summary>
    public static IReadOnlyList<ScenarioMethod> Selected { get; } = Cluster.Variable("ROCKETMQ_SCENARIOS")?.Split(',') is { } parts
        ? [.. All.Where(one => parts.Any(part => $"{one.Area} {one.Name}".Contains(part, StringComparison.OrdinalIgnoreCase)))]
        : All;

    public MethodInfo Method => method;

    public ScenarioAttribute Needs { get; } = method.GetCustomAttribute<ScenarioAttribute>()!;

    /// <summary>The scenario's row in the table.</summary>
    public string Name { get; } = method.Name.Replace('_', ' ');

    /// <summary>The scenario's folder, which is its heading in the table.</summary>
    public string Area { get; } = method.DeclaringType!.Namespace!.Split('.')[^1];

    /// <param name="address">What applications get as name servers, such as a proxy; null: the name servers.</param>
    public async Task<Outcome> RunAsync(Cluster cluster, string? address, CancellationToken cancellationToken)
    {
        if (address is not null && Needs.DirectOnly) return new(this, "-", null, TimeSpan.Zero);
        var watch = Stopwatch.StartNew();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        var scenario = new Scenario(cluster, address, limit.Token);
        try
        {
            return new(this, await Task.Run(() => ObserveAsync(scenario), CancellationToken.None), null, watch.Elapsed);
        }
        catch (NotApplicableException e)
        {
            return new(this, $"not run: {e.Message}", null, watch.Elapsed);
        }
        catch (Exception e)
        {
            var place = e.StackTrace?.Split('\n').FirstOrDefault(static line => line.Contains("Scenarios.cs", StringComparison.Ordinal));
            var message = $"{e.GetType().Name}: {e.Message}".ReplaceLineEndings("\n").Split('\n').Take(6);
            string[] lines = [.. message, place?.Trim() ?? "", .. scenario.Log.Lines.Distinct().Take(4)];
            return new(this, null, string.Join('\n', lines).ReplaceLineEndings(Environment.NewLine + "    "), watch.Elapsed);
        }
    }

    private async Task<string> ObserveAsync(Scenario scenario)
    {
        await using (scenario)
        {
            var run = (Task)method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [scenario], null)!;
            await run.WaitAsync(scenario.Ct);
            return method.ReturnType == typeof(Task<string>) ? await (Task<string>)run : "yes";
        }
    }
}
