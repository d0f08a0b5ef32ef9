namespace RocketAspire.Client.Common;

internal static class Failures
{
    /// <summary>The client couldn't connect to a broker or name server, or got no answer.</summary>
    public static bool IsTransport(Exception e) => e is RemotingConnectException or RemotingTimeoutException or RemotingSendException;

    /// <summary>The same call can succeed later.</summary>
    public static bool IsTransient(Exception e) => IsTransport(e) || e is RocketMQException { IsTransient: true };

    /// <summary>Only administration calls document the exceptions of the remoting layer, so other public calls wrap them.</summary>
    public static async ValueTask<T> WrapTransportAsync<T>(ValueTask<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (Exception e) when (IsTransport(e))
        {
            throw new RocketMQBrokersUnavailableException(e) { IsOfReceiver = false };
        }
    }

    /// <summary>Marks the task's exception as observed, because the caller may stop waiting before the task fails.</summary>
    public static Task<T> Observed<T>(Task<T> task)
    {
        if (!task.IsCompleted)
        {
            task.ContinueWith(
                static done => done.Exception,
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
        }
        return task;
    }

    /// <summary>The cluster refused a request or didn't answer. Loops log such failures and try again.</summary>
    public static bool IsCluster(Exception e) => IsTransport(e) || e is RocketMQException;
}
