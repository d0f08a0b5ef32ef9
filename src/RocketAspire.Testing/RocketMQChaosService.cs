using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing;

/// <summary>The instances of one service in a <see cref="RocketMQChaosRun"/>.</summary>
public sealed class RocketMQChaosService
{
    private readonly RunState _run;
    private readonly ServiceInstances _instances;

    internal RocketMQChaosService(RunState run, ServiceInstances instances) => (_run, _instances) = (run, instances);

    /// <summary>
    /// Calls the instances in turn, in a scope of their services, as a load balancer passes requests to them. Like an HTTP client, it
    /// repeats a call that failed with an error of RocketMQ or because the instance crashed.
    /// </summary>
    /// <param name="call">Its token is cancelled when the instance crashes.</param>
    public Task CallAsync(Func<IServiceProvider, CancellationToken, Task> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return _run.RepeatAsync("a call of the service", () => _instances.CallAsync(call));
    }
}
