using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Testing;

/// <summary>How a <see cref="RocketMQChaosRun"/> starts each instance of a program.</summary>
public sealed class RocketMQChaosServiceOptions
{
    private readonly List<Action<IServiceCollection>> _changes = [];

    internal RocketMQChaosServiceOptions(string connectionString) => Settings = new Dictionary<string, string?>(
        StringComparer.OrdinalIgnoreCase)
    {
        ["ConnectionStrings:rocketmq"] = connectionString,
        ["environment"] = "Development",
        ["urls"] = "http://127.0.0.1:0",
        ["Logging:Console:LogLevel:Default"] = "None",
        // Each instance would take one of the system's few watchers of files.
        ["hostBuilder:reloadConfigOnChange"] = "false",
    };

    /// <summary>
    /// The program's configuration, which it gets as command line arguments. At first it has the run's server as the connection string
    /// <c>rocketmq</c>, the environment Development, a free port, and no logs on the console.
    /// </summary>
    public IDictionary<string, string?> Settings { get; }

    /// <summary>The folder with the program's appsettings.json. Null: the folder of its project, if the run finds it.</summary>
    public string? ContentRoot { get; set; }

    /// <summary>Registers <see cref="RocketMQTestServer.Time"/>, which the run moves ahead, as the program's TimeProvider.</summary>
    public bool UseRunClock { get; set; }

    internal IReadOnlyList<Action<IServiceCollection>> Changes => _changes;

    /// <summary>Changes the services of each instance after the program has registered its own, for example to replace one.</summary>
    public RocketMQChaosServiceOptions ConfigureServices(Action<IServiceCollection> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        _changes.Add(configure);
        return this;
    }
}
