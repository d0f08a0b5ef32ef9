namespace RocketAspire.Console.Cluster;

/// <summary>A cluster that this console watches, with its own connection, poller and history.</summary>
public sealed class ConsoleCluster
{
    private readonly CancellationTokenSource _stop = new();
    private readonly HistoryKeeper _keeper;
    private Task _polling = Task.CompletedTask;

    /// <param name="name">The name in this console, which is a part of addresses.</param>
    /// <param name="options">The console's options with the name servers and the account of this cluster.</param>
    public ConsoleCluster(string name, ConsoleOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        (Name, Options) = (name, options);
        Gateway = new ClusterGateway(options, loggers) { Cluster = name == ConsoleOptions.FirstCluster ? null : name };
        _keeper = new HistoryKeeper(options, History, time, loggers.CreateLogger<HistoryKeeper>());
        Poller = new ClusterPoller(
            options,
            new ClusterReader(Gateway, time) { Expected = options.Nodes },
            new RateRecorder(Gateway, History, _keeper),
            time,
            loggers.CreateLogger<ClusterPoller>()
        );
    }

    public string Name { get; }

    public ConsoleOptions Options { get; }

    public ClusterGateway Gateway { get; }

    public ClusterPoller Poller { get; }

    public RateHistory History { get; } = new();

    public async Task StartAsync()
    {
        await _keeper.StartAsync(CancellationToken.None).ConfigureAwait(false);
        _polling = Poller.RunAsync(_stop.Token);
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _polling.ConfigureAwait(false);
        await _keeper.StopAsync(CancellationToken.None).ConfigureAwait(false);
        _keeper.Dispose();
        await Gateway.CloseAsync().ConfigureAwait(false);
    }
}
