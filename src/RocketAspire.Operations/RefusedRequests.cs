using RocketAspire.Client;

namespace RocketAspire.Operations;

internal static class RefusedRequests
{
    /// <summary>Returns null or false when the broker refuses, as it does for an account without the permission.</summary>
    public static async Task<T?> UnlessRefusedAsync<T>(this Task<T> request)
    {
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (RocketMQResponseException)
        {
            return default;
        }
    }
}
