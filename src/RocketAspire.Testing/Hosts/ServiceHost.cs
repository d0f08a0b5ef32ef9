using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using RocketAspire.Remoting;

namespace RocketAspire.Testing.Hosts;

internal sealed class ServiceHost(ServiceDefinition definition, RocketMQTestServer server, Action<string?> beginRequest)
{
    // A factory may do slow work of its own, such as a migration.
    private const int TimeoutsForFactory = 3;

    public static readonly TimeSpan StopTime = TimeSpan.FromSeconds(2);

    // The host that the current thread or task builds. The generic host announces each build, also inside a program.
    private static readonly AsyncLocal<ServiceHost?> Building = new();

    private static readonly Lazy<IDisposable> Builds = new(static () => LibraryEvents.Find("Microsoft.Extensions.Hosting", static found =>
    {
        if (Building.Value is { _host: null } own) LibraryEvents.Listen(found, static _ => true, own.OnBuild);
    }));

    // Programs share their static fields here, unlike in production. Serilog's bootstrap logger, for one, lives in such a field from the
    // first line of a program until its host is built, so only one program of the process is in that part at a time.
    private static readonly SemaphoreSlim BuildTurn = new(1);

    private readonly TaskCompletionSource _built = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IHost? _host;
    private volatile IHostApplicationLifetime? _lifetime;
    private volatile List<Task> _background = [];
    private volatile bool _isEnding;
    private Task _program = Task.CompletedTask;

    public IServiceProvider Services => _host!.Services;

    public bool IsStarted => _started.Task.IsCompletedSuccessfully;

    public bool IsStopping => IsStarted && _lifetime!.ApplicationStopping.IsCancellationRequested;

    /// <summary>Null for a worker, and before the start.</summary>
    public Uri? Address { get; private set; }

    /// <summary>The exception that ended one of its background services.</summary>
    public Exception? Failure => _background.Append(_program).FirstOrDefault(static task => task.IsFaulted)?.Exception?.InnerException;

    /// <summary>What a host throws while it ends says nothing about the service: a crash would have ended it silently.</summary>
    public static ConfiguredTaskAwaitable Within(Task work, TimeSpan limit) =>
        work.WaitAsync(limit, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <param name="name">Names the instance in an exception.</param>
    public async Task StartAsync(string name, TimeSpan timeout, Action<string> warn, CancellationToken cancellationToken)
    {
        _ = Builds.Value;
        Building.Value = this;
        if (definition.Create is { } create)
        {
            await StartFromFactoryAsync(name, create, timeout, cancellationToken).ConfigureAwait(false);
            return;
        }

        var isBuilt = await BuildProgramAsync(timeout, warn, cancellationToken).ConfigureAwait(false);
        if (isBuilt) await WaitForProgramAsync(_started.Task, timeout, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (IsStarted) return;
        var failure = Failure ?? _started.Task.Exception?.InnerException;
        throw failure is not null ? new InvalidOperationException($"The program of {name} failed at its start: {failure.Message}", failure)
            : _program.IsCompleted ? new InvalidOperationException($"The program of {name} ended without starting a host.")
            : new TimeoutException($"The program of {name} hasn't started its host in {timeout.TotalSeconds:0.###} s.");
    }

    /// <param name="grace">When it is cancelled, running work gets no time to finish.</param>
    public async Task StopAsync(CancellationToken grace)
    {
        _isEnding = true;
        if (_host is not { } host) return;
        await Within(Task.Run(() => host.StopAsync(grace), CancellationToken.None), StopTime);
        await Within(Task.WhenAll(_background), StopTime);
    }

    public async Task DisposeHostAsync()
    {
        await Within(_program, StopTime);
        await Within(Task.Run(DisposeAsync, CancellationToken.None), StopTime);

        async Task DisposeAsync()
        {
            if (_host is IAsyncDisposable host) await host.DisposeAsync().ConfigureAwait(false);
            else _host?.Dispose();
        }
    }

    /// <summary>Blocks until the work's first await, as a direct call does, so that factories don't run side by side.</summary>
    private static Task CallInterruptibly(Func<Task> work, CancellationToken cancellationToken)
    {
        var call = Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        call.Wait(cancellationToken);
        return call.Unwrap().WaitAsync(cancellationToken);
    }

    private async Task StartFromFactoryAsync(string name, Func<string, IHost> create, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var limit = TimeSpan.FromMilliseconds(Math.Min(timeout.TotalMilliseconds * TimeoutsForFactory, int.MaxValue));
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        var token = deadline.Token;
        try
        {
            await CallInterruptibly(() => CreateAndStartAsync(create, token), token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var cause = _host is null ? "its factory" : "the StartAsync of a hosted service";
            throw new TimeoutException($"The host of {name} hasn't started in {limit.TotalSeconds:0.###} s, because {cause} hasn't "
                + "returned. If it needs more time, raise Timeout.");
        }
    }

    private async Task CreateAndStartAsync(Func<string, IHost> create, CancellationToken cancellationToken)
    {
        var host = create(server.ConnectionString) ?? throw new InvalidOperationException("The service's factory returned no host.");
        // Nothing would stop a host that comes after the time limit.
        if (cancellationToken.IsCancellationRequested) host.Dispose();
        cancellationToken.ThrowIfCancellationRequested();
        _host = host;
        if (host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested)
            throw new InvalidOperationException("The service's factory returned a started host. Return a new host in each call.");
        OutboxTimers.Apply(definition.OutboxSettings, host.Services.GetService<IConfiguration>());
        Watch(host);
        await host.StartAsync(cancellationToken).ConfigureAwait(false);
        // A host of the test's own making may have other services after its start, and announce nothing.
        if (!IsStarted) NoteStart(host);
        await _started.Task.ConfigureAwait(false);
    }

    /// <summary>False: the program has ended before it built a host, or its time is over.</summary>
    private async Task<bool> BuildProgramAsync(TimeSpan timeout, Action<string> warn, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(BuildTurn, cancellationToken).ConfigureAwait(false);
        // The program blocks its thread until the host ends.
        _program = Task.Factory.StartNew(
            () => definition.RunProgram(warn), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await WaitForProgramAsync(_built.Task, timeout, cancellationToken);
        return _built.Task.IsCompleted;
    }

    private ConfiguredTaskAwaitable WaitForProgramAsync(Task step, TimeSpan timeout, CancellationToken cancellationToken) =>
        ((Task)Task.WhenAny(step, _program)).WaitAsync(timeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void OnBuild(string name, object payload)
    {
        if (name == "HostBuilding") Configure((IHostBuilder)payload);
        if (name != "HostBuilt" || definition.Create is not null) return;
        _host = (IHost)payload;
        _built.TrySetResult();
        if (_isEnding) throw new OperationCanceledException("The chaos run has ended.");
        Watch(_host);
    }

    private void Configure(IHostBuilder builder)
    {
        builder.ConfigureServices(static (_, services) =>
        {
            // This lifetime would take Ctrl+C and SIGTERM from the test's process.
            var lifetime = services.LastOrDefault(static one => one.ServiceType == typeof(IHostLifetime));
            if (lifetime?.ImplementationType?.Name == "ConsoleLifetime") services.AddSingleton<IHostLifetime, QuietLifetime>();
        });
        if (definition.Options is not { } options) return;
        builder.ConfigureAppConfiguration((context, _) => DemandConnections(context.Configuration, options));
        // Also for a program that ignores its arguments, and reads its settings late.
        // Endpoints with fixed ports would allow only one instance.
        builder.ConfigureAppConfiguration((context, configuration) => configuration
            .AddInMemoryCollection([.. context.Configuration.GetSection("Kestrel:Endpoints").GetChildren()
                .Select(static endpoint => KeyValuePair.Create($"{endpoint.Path}:Url", (string?)"http://127.0.0.1:0"))])
            .AddInMemoryCollection(options.Settings));
        builder.ConfigureServices((_, services) =>
        {
            if (options.UseRunClock) services.RemoveAll<TimeProvider>().AddSingleton(server.Time);
            foreach (var change in options.Changes) change(services);
        });
    }

    private void Watch(IHost host)
    {
        WebServer.OnRequest(host.Services, beginRequest);
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => NoteStart(host));
    }

    private void NoteStart(IHost host)
    {
        try
        {
            _lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
            _background = [.. host.Services.GetServices<IHostedService>().Select(static one => (one as BackgroundService)?.ExecuteTask)
                .OfType<Task>()];
            Address = WebServer.AddressOf(host.Services);
            _started.TrySetResult();
        }
        catch (Exception e)
        {
            // The host would only log it.
            _started.TrySetException(e);
        }
    }

    /// <summary>A program reads a database's connection string before it builds its host, and may have read its own by now.</summary>
    private void DemandConnections(IConfiguration configuration, RocketMQChaosServiceOptions options)
    {
        foreach (var (key, value) in options.Settings.Where(one => one.Value != server.ConnectionString
            && one.Key.StartsWith("ConnectionStrings:", StringComparison.OrdinalIgnoreCase)))
        {
            if (configuration[key] is not { Length: > 0 } own || own == value) continue;
            throw new InvalidOperationException($"The program has its own value for {key}, so the test could write to that database. "
                + "Pass args to the program's builder, and call builder.Configuration.AddCommandLine(args) after adding other sources.");
        }
    }

    private sealed class QuietLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
