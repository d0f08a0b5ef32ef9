using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing;

/// <summary>The instances of one service in a <see cref="RocketMQChaosRun"/>.</summary>
public sealed class RocketMQChaosService
{
    private readonly TestCalls _calls;

    internal RocketMQChaosService(RunState run, ServiceInstances instances)
    {
        _calls = new TestCalls(run, instances);
        HttpClient = new HttpClient(new BalancedHttpHandler(_calls))
        {
            BaseAddress = run.Addresses.Of(instances.Name),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        run.OnCleanup(() =>
        {
            HttpClient.Dispose();
            return Task.CompletedTask;
        });
    }

    /// <summary>
    /// An HTTP client that sends each request to the next instance of a web service, as a load balancer does. Its base address is set, so
    /// you can pass relative URLs. The run disposes of it.
    /// </summary>
    /// <remarks>
    /// It retries a request after a crash or a status of 500 or above. That would hide a service's missing retries, so give other services
    /// <see cref="RocketMQChaosRun.AddressOf"/> instead.
    /// </remarks>
    public HttpClient HttpClient { get; }

    /// <summary>
    /// Runs a callback in a dependency injection scope of the next instance, as if a load balancer had sent it a request. In a run with
    /// faults, it retries after a RocketMQ error, an HTTP status of 500 or above, a failed commit or a crash of the instance. Call
    /// <c>SettleAsync</c> afterwards, or the run fails. To only read a result, use <see cref="QueryAsync"/>.
    /// </summary>
    /// <param name="call">Receives the scope's services, and a token that is cancelled when the instance crashes.</param>
    /// <exception cref="TimeoutException">
    /// The callback kept failing for <see cref="RocketMQChaosOptions.RecoveryTime"/> or <see cref="RocketMQChaosOptions.Timeout"/>.
    /// </exception>
    public Task CallAsync(Func<IServiceProvider, CancellationToken, Task> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return _calls.CallAsync(call);
    }

    /// <summary>
    /// Reads a result in a dependency injection scope of an instance, for example from its database context. Unlike
    /// <see cref="CallAsync"/>, it needs no further <c>SettleAsync</c>, so the callback should change nothing.
    /// </summary>
    /// <exception cref="TimeoutException">
    /// The callback kept failing for <see cref="RocketMQChaosOptions.RecoveryTime"/> or <see cref="RocketMQChaosOptions.Timeout"/>.
    /// </exception>
    public Task<T> QueryAsync<T>(Func<IServiceProvider, CancellationToken, Task<T>> query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return _calls.QueryAsync(query);
    }
}
