namespace RocketAspire.Broker.Simulation.Plans;

/// <summary>Leaves out steps of a failing plan for as long as it still fails in the same way.</summary>
internal static class Shrinker
{
    /// <param name="failsAsync">Tries some of them.</param>
    /// <param name="hasTime">False ends the search with the shortest steps so far.</param>
    public static async Task<IReadOnlyList<Step>> ShrinkAsync(
        IReadOnlyList<Step> steps, Func<IReadOnlyList<Step>, Task<bool>> failsAsync, Func<bool> hasTime)
    {
        // Whole kinds first: most of them have nothing to do with the failure.
        foreach (var kind in steps.Select(static step => step.Kind).Distinct().ToList())
        {
            List<Step> others = [.. steps.Where(step => step.Kind != kind)];
            if (hasTime() && await failsAsync(others)) steps = others;
        }

        for (var size = Math.Max(1, steps.Count / 2); size > 0; size /= 2)
        {
            for (var at = 0; at < steps.Count && hasTime();)
            {
                List<Step> rest = [.. steps.Take(at), .. steps.Skip(at + size)];
                if (await failsAsync(rest)) steps = rest;
                else at += size;
            }
        }

        return steps;
    }
}
