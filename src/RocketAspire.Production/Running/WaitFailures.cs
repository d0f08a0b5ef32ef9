using RocketAspire.Clusters.Waits;
using RocketAspire.Production.Failures;

namespace RocketAspire.Production.Running;

internal static class WaitFailures
{
    /// <param name="whyNot">Returns null when the wait is over.</param>
    /// <exception cref="ToolException">The limit has passed.</exception>
    public static async Task UntilAsync(this LimitedWait wait, Func<Task<string?>> whyNot, string subject, CancellationToken token)
    {
        var why = await wait.TryAsync(whyNot, subject, token);
        if (why is not null) throw wait.Expired(subject, why);
    }

    public static ToolException Expired(this LimitedWait wait, string subject, string why) =>
        new(ToolExit.Failed, $"{subject} isn't ready after {wait.Limit.TotalSeconds:0} s: {why}");
}
