namespace RocketAspire.Console.Cluster;

internal static class ClusterAnswer
{
    /// <summary>The answer to a request, or the fault of the cluster that prevented it.</summary>
    public static async Task<(T? Value, Exception? Failure)> OfAsync<T>(Task<T> request)
    {
        try
        {
            return (await request.ConfigureAwait(false), null);
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            return (default, e);
        }
    }
}
