using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing.Chaos;
using RocketAspire.Testing.Hosts;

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
    public Task<RocketMQChaosService> StartServiceAsync(int instances, Func<string, IHost> create) =>
        StartAsync(null, instances, ServiceDefinition.Of(create));

    /// <inheritdoc cref="StartServiceAsync(int, Func{string, IHost})"/>
    /// <param name="name">Names the service in reports and failures.</param>
    public Task<RocketMQChaosService> StartServiceAsync(string name, int instances, Func<string, IHost> create)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return StartAsync(name, instances, ServiceDefinition.Of(create));
    }

    /// <summary>
    /// Runs the entry point of a web service or a worker once for each instance, in this process. The first instance starts alone, so it
    /// can create the database. The call returns when the consumers have divided the queues among them.
    /// </summary>
    /// <typeparam name="TProgram">Any type of the program's assembly, such as <c>Program</c> or a handler.</typeparam>
    /// <param name="name">Names the service in reports and failures.</param>
    public Task<RocketMQChaosService> StartServiceAsync<TProgram>(
        string name, int instances = 1, Action<RocketMQChaosServiceOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        var options = new RocketMQChaosServiceOptions(Server.ConnectionString);
        configure?.Invoke(options);
        return StartAsync(name, instances, ServiceDefinition.Of(typeof(TProgram), options));
    }

    /// <summary>
    /// Adds work for the end of the run, when all its hosts have stopped, such as dropping a database. The last one added runs first.
    /// </summary>
    public void OnCleanup(Func<Task> cleanup)
    {
        ArgumentNullException.ThrowIfNull(cleanup);
        _run.OnCleanup(cleanup);
    }

    /// <summary>Disposes of a resource at the end of the run, when all its hosts have stopped.</summary>
    /// <param name="resource">An <see cref="IAsyncDisposable"/> or an <see cref="IDisposable"/>.</param>
    /// <returns>The resource.</returns>
    public T DisposeAtEnd<T>(T resource)
    {
        _run.OnCleanup(resource switch
        {
            IAsyncDisposable own => () => own.DisposeAsync().AsTask(),
            IDisposable own => () => Task.Run(own.Dispose),
            _ => throw new ArgumentException($"{typeof(T).Name} can't be disposed of. Call OnCleanup instead.", nameof(resource)),
        });
        return resource;
    }

    /// <summary>Sends as a careful application does: after a failure, it sends the message again with a new id.</summary>
    public Task SendAsync(RocketMQMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return _run.SendAsync(message);
    }

    /// <summary>
    /// Waits until the outboxes of RocketAspire.EntityFrameworkCore are empty, all groups have consumed all messages, and all faults are
    /// over. It moves the brokers' clock to each retry, delayed message and check of a transaction.
    /// </summary>
    /// <param name="isIdle">Whether the service has finished work that the run can't see, such as another outbox.</param>
    /// <exception cref="TimeoutException">The run didn't settle. The message says what is left.</exception>
    [OverloadResolutionPriority(1)] // Callers may pass null.
    public Task SettleAsync(Func<bool>? isIdle = null) => _run.SettleAsync(isIdle is null ? null : () => Task.FromResult(isIdle()));

    /// <inheritdoc cref="SettleAsync(Func{bool})"/>
    public Task SettleAsync(Func<Task<bool>> isIdle)
    {
        ArgumentNullException.ThrowIfNull(isIdle);
        return _run.SettleAsync(isIdle);
    }

    /// <summary>
    /// Compares a value with that of the same call in the first run, as JSON. Sort collections whose order doesn't matter, and leave out
    /// times and generated ids.
    /// </summary>
    /// <param name="name">Names the value in a failure.</param>
    /// <exception cref="RocketMQChaosException">The value differs.</exception>
    /// <exception cref="InvalidOperationException">The run hasn't settled since the last send.</exception>
    public void SameAsWithoutFaults<T>(T value, [CallerArgumentExpression(nameof(value))] string name = "value") =>
        _run.Compare(value, name);

    private async Task<RocketMQChaosService> StartAsync(string? name, int instances, ServiceDefinition definition)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(instances, 1);
        return new RocketMQChaosService(_run, await _run.StartServiceAsync(name, instances, definition).ConfigureAwait(false));
    }
}
