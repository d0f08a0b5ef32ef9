using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing.Chaos;
using RocketAspire.Testing.Hosts;

namespace RocketAspire.Testing;

/// <summary>
/// One run of a <see cref="RocketMQChaos"/> test, with its own server. The test uses it to start services, send messages and compare
/// results.
/// </summary>
public sealed class RocketMQChaosRun
{
    private readonly RunState _run;

    internal RocketMQChaosRun(RunState run) => _run = run;

    /// <summary>This run's server. Use it to create topics and groups and to read messages.</summary>
    public RocketMQTestServer Server => _run.Server;

    /// <summary>The seed that chose this run's faults. It is null in the first run, which has no faults.</summary>
    public int? Seed => _run.Seed;

    /// <summary>
    /// Starts instances of a service, and waits until their consumers have divided the queues among them. The run replaces each instance
    /// that a fault stops, and disposes of all instances at its end.
    /// </summary>
    /// <param name="instances">The number of instances, at least 1.</param>
    /// <param name="create">Receives the server's connection string, and returns a new host that hasn't been started.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="instances"/> is less than 1.</exception>
    /// <exception cref="InvalidOperationException">
    /// <paramref name="create"/> returned null or a started host, or a host stopped by itself.
    /// </exception>
    /// <exception cref="TimeoutException">The service wasn't ready within <see cref="RocketMQChaosOptions.Timeout"/>.</exception>
    public Task<RocketMQChaosService> StartServiceAsync(int instances, Func<string, IHost> create) =>
        StartAsync(null, instances, ServiceDefinition.Of(create, _run.OutboxSettings));

    /// <inheritdoc cref="StartServiceAsync(int, Func{string, IHost})"/>
    /// <param name="name">The service's name in reports and failures.</param>
    /// <exception cref="ArgumentException">The name is empty, or the run already has a service with this name.</exception>
    public Task<RocketMQChaosService> StartServiceAsync(string name, int instances, Func<string, IHost> create)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return StartAsync(name, instances, ServiceDefinition.Of(create, _run.OutboxSettings));
    }

    /// <summary>
    /// Runs the entry point of a web service or worker in this process, once for each instance, and waits until their consumers have
    /// divided the queues among them. The first instance starts alone, so it can create the database.
    /// </summary>
    /// <typeparam name="TProgram">Any type of the program's assembly, such as <c>Program</c> or a handler.</typeparam>
    /// <param name="name">The service's name in reports and failures.</param>
    /// <param name="instances">The number of instances, at least 1. The default is 1.</param>
    /// <param name="configure">Changes the program's configuration and services.</param>
    /// <exception cref="ArgumentException">
    /// The name is empty or already used, <paramref name="instances"/> is less than 1, or the type isn't in a service's program.
    /// </exception>
    /// <exception cref="InvalidOperationException">The program failed at startup, or exited without starting a host.</exception>
    /// <exception cref="TimeoutException">The service wasn't ready within <see cref="RocketMQChaosOptions.Timeout"/>.</exception>
    public Task<RocketMQChaosService> StartServiceAsync<TProgram>(
        string name, int instances = 1, Action<RocketMQChaosServiceOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return StartAsync(name, instances, ServiceDefinition.Of(typeof(TProgram), CreateOptions(configure)));
    }

    /// <summary>
    /// Returns the HTTP address at which other services can call a service, even before it has started. Each connection goes to the next
    /// running instance. Requests aren't retried: a crash closes the connection, and the caller sees every status code.
    /// </summary>
    /// <param name="name">The service's name. The run fails at its end if the test has started no such service.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public Uri AddressOf(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return _run.Addresses.Of(name);
    }

    /// <summary>
    /// Registers a callback, such as dropping a database, for the end of the run, after all hosts have stopped. Callbacks run in reverse
    /// order of registration.
    /// </summary>
    public void OnCleanup(Func<Task> cleanup)
    {
        ArgumentNullException.ThrowIfNull(cleanup);
        _run.OnCleanup(cleanup);
    }

    /// <summary>Disposes of a resource at the end of the run, after all hosts have stopped.</summary>
    /// <param name="resource">An <see cref="IAsyncDisposable"/> or an <see cref="IDisposable"/>.</param>
    /// <returns>The same resource.</returns>
    /// <exception cref="ArgumentException">The resource implements neither interface.</exception>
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

    /// <summary>
    /// Sends a message, and retries when a fault makes the send fail, as an application would. Each attempt gets a new message id, unless
    /// the message has its own.
    /// </summary>
    /// <exception cref="TimeoutException">The send kept failing for <see cref="RocketMQChaosOptions.Timeout"/>.</exception>
    public Task SendAsync(RocketMQMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return _run.SendAsync(message);
    }

    /// <summary>
    /// Waits until the outboxes of RocketAspire.EntityFrameworkCore are empty, all groups have consumed all messages, and all faults are
    /// over. It moves the brokers' clock forward to each retry, delayed message and transaction check. Call it after the last send.
    /// </summary>
    /// <param name="isIdle">Returns true when the service has finished work that the run can't see, such as its own outbox.</param>
    /// <exception cref="TimeoutException">
    /// The run didn't settle within <see cref="RocketMQChaosOptions.Timeout"/>. The exception lists the remaining work.
    /// </exception>
    /// <exception cref="InvalidOperationException">The host of a service stopped by itself.</exception>
    public Task SettleAsync(Func<bool>? isIdle = null) => _run.SettleAsync(isIdle is null ? null : () => Task.FromResult(isIdle()));

    /// <inheritdoc cref="SettleAsync(Func{bool})"/>
    public Task SettleAsync(Func<Task<bool>> isIdle)
    {
        ArgumentNullException.ThrowIfNull(isIdle);
        return _run.SettleAsync(isIdle);
    }

    /// <summary>
    /// Asserts that a value equals the one that the same call recorded in the run without faults. Values are compared as JSON, so sort
    /// collections whose order doesn't matter, and leave out timestamps and generated ids.
    /// </summary>
    /// <param name="name">The value's name in a failure. The default is the argument's source text.</param>
    /// <exception cref="RocketMQChaosException">The value differs, or the run without faults made fewer comparisons.</exception>
    /// <exception cref="InvalidOperationException"><c>SettleAsync</c> wasn't called after the last send.</exception>
    /// <exception cref="ArgumentException">The value is a task, or can't be serialized as JSON.</exception>
    public void SameAsWithoutFaults<T>(T value, [CallerArgumentExpression(nameof(value))] string name = "value") =>
        _run.Compare(value, name);

    internal RocketMQChaosServiceOptions CreateOptions(Action<RocketMQChaosServiceOptions>? configure)
    {
        var options = new RocketMQChaosServiceOptions(Server.ConnectionString, _run.OutboxSettings);
        configure?.Invoke(options);
        return options;
    }

    internal async Task<RocketMQChaosService> StartAsync(string? name, int instances, ServiceDefinition definition)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(instances, 1);
        return new RocketMQChaosService(_run, await _run.StartServiceAsync(name, instances, definition).ConfigureAwait(false));
    }
}
