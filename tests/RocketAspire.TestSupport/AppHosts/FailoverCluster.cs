using System.Globalization;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.TestSupport.AppHosts;

/// <summary>A running cluster whose nodes are harmed by their resources' commands.</summary>
public sealed class FailoverCluster : IAsyncDisposable
{
    public const string Name = "rocketmq";

    /// <summary>Names a folder where the tests leave each node's log, so that a developer can examine a failure.</summary>
    private const string LogFolder = "ROCKETASPIRE_TEST_LOGS";

    private readonly IDistributedApplicationTestingBuilder _builder;
    private readonly DistributedApplication _app;

    private FailoverCluster(IDistributedApplicationTestingBuilder builder, DistributedApplication app, CancellationToken ct)
    {
        _builder = builder;
        _app = app;
        Ct = ct;
        // A reference to the type of the resource would make each test project build the hosting integration.
        dynamic resource = builder.Resources.Single(static r => r.Name == Name);
        Topology = resource.Topology;
        DataPath = resource.DataPath;
        Nodes = resource.Nodes;
        Connection = Connect(TimeSpan.FromSeconds(10));
        Admin = new RocketMQAdmin(Connection);
    }

    public DistributedApplication App => _app;

    public CancellationToken Ct { get; }

    internal ClusterTopology Topology { get; }

    public string DataPath { get; }

    public IEnumerable<IResource> Nodes { get; }

    /// <summary>Waits longer than a broker does for its slave: what it answers then is to be seen.</summary>
    public RocketMQConnection Connection { get; }

    public RocketMQAdmin Admin { get; }

    public static async Task<FailoverCluster> StartAsync(CancellationToken ct, params string[] args)
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync(
            Type.GetType("Projects.RocketAspire_AppHost, RocketAspire.AppHost", throwOnError: true)!,
            [.. args, "--console", "false", "--port-offset", "auto"],
            ct
        );
        var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        var cluster = new FailoverCluster(builder, app, ct);
        if (Environment.GetEnvironmentVariable(LogFolder) is { Length: > 0 } folder) KeepLogs(app, cluster.Nodes, folder);
        await app.ResourceNotifications.WaitForResourceHealthyAsync(Name, ct);
        return cluster;
    }

    internal BrokerNode Broker(string name) => Topology.Brokers.Single(b => b.Name == name);

    /// <summary>Runs a command of a node's resource; it must be enabled and succeed.</summary>
    /// <returns>What it answers for programs; null for Aspire's own commands.</returns>
    public async Task<JsonNode?> CommandAsync(string node, string command, params (string Name, string Value)[] arguments)
    {
        var inputs = arguments.Select(static a => new InteractionInput { Name = a.Name, InputType = InputType.Text, Value = a.Value });
        var result = await _app.ResourceCommands.ExecuteCommandAsync(node, command, new InteractionInputCollection([.. inputs]), Ct);
        Assert.True(result.Success, $"{command} of {node}: {result.Message}");
        return result.Data is { } data ? JsonNode.Parse(data.Value) : null;
    }

    /// <summary>Runs a command that must be refused.</summary>
    /// <returns>Why it was.</returns>
    public async Task<string?> RefusedAsync(string node, string command, string argument, string value)
    {
        var input = new InteractionInput { Name = argument, InputType = InputType.Text, Value = value };
        var result = await _app.ResourceCommands.ExecuteCommandAsync(node, command, new InteractionInputCollection([input]), Ct);
        Assert.False(result.Success, $"{command} of {node} took {argument} {value}");
        return result.Message;
    }

    public Task KillAsync(string node) => CommandAsync(node, "kill");

    public Task StartAsync(string node) => CommandAsync(node, KnownResourceCommands.StartCommand);

    public CustomResourceSnapshot Snapshot(string node) =>
        _app.ResourceNotifications.TryGetCurrentState(node, out var e)
            ? e.Snapshot
            : throw new InvalidOperationException($"{node} has no state");

    public ResourceCommandState CommandState(string node, string command) => Snapshot(node).Commands.Single(c => c.Name == command).State;

    public async Task HealthyAsync(params string[] nodes)
    {
        // A container that is restarted counts as ended for a moment.
        foreach (var node in nodes.Length > 0 ? nodes : [.. Nodes.Select(n => n.Name), Name])
            await _app.ResourceNotifications.WaitForResourceHealthyAsync(node, WaitBehavior.WaitOnResourceUnavailable, Ct);
    }

    /// <summary>What a node's console holds once it holds a text.</summary>
    public async Task<IReadOnlyList<LogLine>> ConsoleAsync(string node, string text)
    {
        var lines = new List<LogLine>();
        var loggers = _app.Services.GetRequiredService<ResourceLoggerService>();
        await foreach (var batch in loggers.WatchAsync(Nodes.Single(n => n.Name == node)).WithCancellation(Ct))
        {
            lines.AddRange(batch);
            if (lines.Exists(l => l.Content.Contains(text, StringComparison.Ordinal))) break;
        }

        return lines;
    }

    public Task CreateTopicAsync(string topic, int queues) => Admin.CreateOnMastersAsync(topic, queues, Ct);

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        await _app.DisposeAsync();
        await _builder.DisposeAsync();
    }

    private static void KeepLogs(DistributedApplication app, IEnumerable<IResource> nodes, string folder)
    {
        var loggers = app.Services.GetRequiredService<ResourceLoggerService>();
        var test = Directory.CreateDirectory(
            Path.Combine(
                folder,
                string.Create(CultureInfo.InvariantCulture, $"{TestContext.Current.TestMethod!.MethodName}-{Environment.TickCount64}")
            )
        );
        foreach (var node in nodes)
        {
            _ = Task.Run(async () =>
            {
                await using var file = new StreamWriter(Path.Combine(test.FullName, node.Name + ".log")) { AutoFlush = true };
                await foreach (var lines in loggers.WatchAsync(node))
                    foreach (var line in lines) await file.WriteLineAsync(line.Content);
            });
        }
    }

    private RocketMQConnection Connect(TimeSpan timeout) =>
        new(new RocketMQClientOptions { NameServers = [.. Topology.NameServers.Select(n => n.Address)], RequestTimeout = timeout });
}
