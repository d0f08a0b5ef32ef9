using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing;

/// <summary>One run of a test of <see cref="RocketMQChaos"/>, with a server of its own.</summary>
public sealed class RocketMQChaosRun
{
    private readonly RunState _run;

    internal RocketMQChaosRun(RunState run) => _run = run;

    /// <summary>For topics, groups and the helpers that read messages.</summary>
    public RocketMQTestServer Server => _run.Server;

    /// <summary>Null in the first run, which has no faults.</summary>
    public int? Seed => _run.Seed;

    /// <summary>
    /// Starts instances of a service, and returns when their consumers have divided the queues among them. The run replaces an instance
    /// that it has stopped, and disposes of all at its end.
    /// </summary>
    /// <param name="create">Gets the connection string, and returns a new host that isn't started.</param>
    public async Task<RocketMQChaosService> StartServiceAsync(int instances, Func<string, IHost> create)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(instances, 1);
        ArgumentNullException.ThrowIfNull(create);
        return new RocketMQChaosService(_run, await _run.StartServiceAsync(instances, create).ConfigureAwait(false));
    }

    /// <summary>Sends as a careful application does: after a failure, it sends the message again with a new id.</summary>
    public Task SendAsync(RocketMQMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return _run.SendAsync(message);
    }

    /// <summary>
    /// Waits until all groups have consumed all messages and all faults are over. It moves the brokers' clock to each retry, delayed
    /// message and check of a transaction.
    /// </summary>
    /// <param name="isIdle">Whether the service has finished work that the brokers can't see, such as its outbox.</param>
    /// <exception cref="TimeoutException">The run didn't settle. The message says what is left.</exception>
    public Task SettleAsync(Func<bool>? isIdle = null) => _run.SettleAsync(isIdle);

    /// <summary>
    /// Compares a value with that of the same call in the first run, as JSON. Sort collections whose order doesn't matter, and leave out
    /// times and generated ids.
    /// </summary>
    /// <param name="name">Names the value in a failure.</param>
    /// <exception cref="RocketMQChaosException">The value differs.</exception>
    /// <exception cref="InvalidOperationException">The run hasn't settled since the last send.</exception>
    public void SameAsWithoutFaults<T>(T value, [CallerArgumentExpression(nameof(value))] string name = "value") =>
        _run.Compare(value, name);
}
