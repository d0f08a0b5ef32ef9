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
        var stopping = services.GetRequiredService<HostEnd>().Token;
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(HostTask).Namespace!);
        _ = Task.Run(RunAsync, CancellationToken.None);

        async Task RunAsync()
        {
            try
            {
                await work(stopping).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!stopping.IsCancellationRequested && e is not ObjectDisposedException) Log.WorkFailed(logger, e, name);
            }
        }
    }

    /// <summary>A test disposes its application without stopping it. Probes that went on would reach the next test's cluster.</summary>
    private sealed class HostEnd : IDisposable
    {
        private readonly CancellationTokenSource _source;

        public HostEnd(IHostApplicationLifetime lifetime)
        {
            _source = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
            Token = _source.Token;
        }

        public CancellationToken Token { get; }

        public void Dispose()
        {
            _source.Cancel();
            _source.Dispose();
        }
    }
}
