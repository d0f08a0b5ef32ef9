using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>The waits and the own requests of an episode, which hold on a busy machine.</summary>
internal static class Patiently
{
    /// <summary>A member with default options may need 30 s to see a route, and 20 s more to get a queue.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <inheritdoc cref="Eventually.TrueAsync(string, Func{bool}, TimeSpan?)"/>
    public static Task WaitAsync(string what, Func<bool> condition) => Eventually.TrueAsync(what, condition, Limit);

    /// <summary>A failed request means "not yet": one after a restart may meet the old connection, and any may time out.</summary>
    public static async Task WaitAsync(string what, Func<Task<bool>> condition)
    {
        Exception? failure = null;
        try
        {
            await Eventually.TrueAsync(what, TryAsync, Limit);
        }
        catch (TimeoutException e) when (failure is not null)
        {
            throw new TimeoutException($"{e.Message}; the last failure: {failure.Message}", failure);
        }

        async Task<bool> TryAsync()
        {
            try
            {
                return await condition();
            }
            catch (Exception e) when (IsOfRequest(e))
            {
                failure = e;
                return false;
            }
        }
    }

    public static Task DoAsync(string what, Func<Task> call) => WaitAsync(what, async () =>
    {
        await call();
        return true;
    });

    /// <inheritdoc cref="DoAsync"/>
    public static async Task<T> GetAsync<T>(string what, Func<Task<T>> call)
    {
        var result = default(T);
        await DoAsync(what, async () => result = await call());
        return result!;
    }

    private static bool IsOfRequest(Exception e) =>
        e is RocketMQException or RemotingConnectException or RemotingSendException or RemotingTimeoutException;
}
