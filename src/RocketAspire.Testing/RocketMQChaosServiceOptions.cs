using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Testing;

/// <summary>Configures how a <see cref="RocketMQChaosRun"/> starts each instance of a program.</summary>
public sealed class RocketMQChaosServiceOptions
{
    private readonly List<Action<IServiceCollection>> _changes = [];

    internal RocketMQChaosServiceOptions(string connectionString, Dictionary<string, string?> outboxTimers) =>
        Settings = new Dictionary<string, string?>(outboxTimers, StringComparer.OrdinalIgnoreCase)
        {
            ["ConnectionStrings:rocketmq"] = connectionString,
            ["environment"] = "Development",
            ["urls"] = "http://127.0.0.1:0",
            ["Logging:Console:LogLevel:Default"] = "None",
            // Each instance would take one of the system's few watchers of files.
            ["hostBuilder:reloadConfigOnChange"] = "false",
        };

    /// <summary>
    /// The program's configuration, passed as command-line arguments. By default it sets the connection string <c>rocketmq</c> to the run's
    /// server, selects the Development environment and a free port, turns console logging off, and shortens the timers in the section
    /// <c>Aspire:RocketMQ:Outbox</c>.
    /// </summary>
    public IDictionary<string, string?> Settings { get; }

    /// <summary>
    /// The folder with the program's appsettings.json. The default is the program's project folder. If the run can't find that, it uses the
    /// test's output folder, but refuses to start the program if the settings there may belong to another program.
    /// </summary>
    public string? ContentRoot { get; set; }

    /// <summary>
    /// Whether the program gets <see cref="RocketMQTestServer.Time"/>, which the run moves forward, as its <see cref="TimeProvider"/>. The
    /// default is false.
    /// </summary>
    public bool UseRunClock { get; set; }

    internal IReadOnlyList<Action<IServiceCollection>> Changes => _changes;

    /// <summary>
    /// Changes the services of each instance after the program has registered its own, for example to replace one with a fake.
    /// </summary>
    /// <returns>These options, for chaining.</returns>
    public RocketMQChaosServiceOptions ConfigureServices(Action<IServiceCollection> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        _changes.Add(configure);
        return this;
    }
}
