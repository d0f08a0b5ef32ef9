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
            BaseAddress = new Uri("http://localhost"),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        run.OnCleanup(() =>
        {
            HttpClient.Dispose();
            return Task.CompletedTask;
        });
    }

    /// <summary>
    /// Sends each request to the next instance of a web service, as a load balancer does. It repeats a request after a crash or a status of
    /// 500 and above. The run disposes of it.
    /// </summary>
    public HttpClient HttpClient { get; }

    /// <summary>
    /// Calls the instances in turn, in a scope of their services, as a load balancer passes requests to them. Like an HTTP client, it
    /// repeats a call that failed with an error of RocketMQ, with a status of 500 and above, or because the instance crashed.
    /// </summary>
    /// <param name="call">Its token is cancelled when the instance crashes.</param>
    public Task CallAsync(Func<IServiceProvider, CancellationToken, Task> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return _calls.CallAsync(call);
    }

    /// <summary>Reads a result in a scope of an instance's services, such as its database context. The run stays settled.</summary>
    public Task<T> QueryAsync<T>(Func<IServiceProvider, CancellationToken, Task<T>> query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return _calls.QueryAsync(query);
    }
}
