using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Hosting;

/// <summary>Runs work beside the application. No caller awaits such work, so this class logs its exception.</summary>
internal static class HostTask
{
    public static void AddTo(IServiceCollection services) => services.TryAddSingleton<HostEnd>();

    /// <param name="name">The subject of the log line, such as "the doctor".</param>
    /// <param name="work">Its token is cancelled when the application stops.</param>
    public static void Start(IServiceProvider services, string name, Func<CancellationToken, Task> work)
    {
        var stopping = StoppingOf(services);
        _ = Task.Run(() => TryAsync(services, name, () => work(stopping)), CancellationToken.None);
    }

    /// <summary>Runs one pass of a loop, which goes on when the pass fails. A failure that repeats is logged once.</summary>
    public static async Task TryAsync(IServiceProvider services, string name, Func<Task> pass)
    {
        HostEnd? end = null;
        try
        {
            end = services.GetRequiredService<HostEnd>();
            await pass().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (end is { Token.IsCancellationRequested: false } && e is not ObjectDisposedException && end.IsNews(name, e))
                Log.WorkFailed(end.Logger, e, name);
        }
    }

    public static CancellationToken StoppingOf(IServiceProvider services) => services.GetRequiredService<HostEnd>().Token;

    /// <summary>A test disposes its application without stopping it. Probes that went on would reach the next test's cluster.</summary>
    private sealed class HostEnd : IDisposable
    {
        private readonly CancellationTokenSource _source;
        private readonly ConcurrentDictionary<(string Work, Type Failure), bool> _logged = [];

        public HostEnd(IHostApplicationLifetime lifetime, ILoggerFactory loggers)
        {
            Logger = loggers.CreateLogger(typeof(HostTask).Namespace!);
            _source = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
            Token = _source.Token;
        }

        public CancellationToken Token { get; }

        public ILogger Logger { get; }

        public bool IsNews(string work, Exception failure) => _logged.TryAdd((work, failure.GetType()), true);

        public void Dispose()
        {
            _source.Cancel();
            _source.Dispose();
        }
    }
}
