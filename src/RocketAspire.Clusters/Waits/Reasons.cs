namespace RocketAspire.Clusters.Waits;

internal static class Reasons
{
    /// <summary>Asks once why something isn't so yet. An expected failure is a reason too.</summary>
    /// <returns>Null when it is so.</returns>
    public static async Task<string?> AskAsync(Func<Task<string?>> whyNot, Func<Exception, bool> isExpected)
    {
        try
        {
            return await whyNot().ConfigureAwait(false);
        }
        catch (Exception e) when (isExpected(e))
        {
            return e.Message;
        }
    }
}
