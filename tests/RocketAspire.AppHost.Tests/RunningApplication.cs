using System.Text.Json.Nodes;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary>An application with the cluster <c>rocketmq</c>, started as a user's test starts it.</summary>
internal sealed class RunningApplication(IDistributedApplicationTestingBuilder builder, DistributedApplication app) : IAsyncDisposable
{
    public RocketMQClusterHandle RocketMQ { get; } = app.GetRocketMQ("rocketmq");

    public static async Task<RunningApplication> StartAsync(Action<IResourceBuilder<RocketMQClusterResource>> compose, params string[] args)
    {
        var builder = DistributedApplicationTestingBuilder.Create(["--port-offset", "auto", .. args]);
        compose(builder.AddRocketMQ("rocketmq").WithProxy(false));
        var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct).WaitAsync(TimeSpan.FromMinutes(3), Ct);
        return new(builder, app);
    }

    public async Task<string> ConnectionStringAsync(string resource) => (await app.GetConnectionStringAsync(resource, Ct))!;

    public async Task<Shop> OpenShopAsync()
    {
        await RocketMQ.WaitUntilHealthyAsync(Ct);
        return new(RocketMQ, await ConnectionStringAsync("rocketmq"));
    }

    public CustomResourceSnapshot Shown(string resource) =>
        app.ResourceNotifications.TryGetCurrentState(resource, out var e) ? e.Snapshot : throw new InvalidOperationException(resource);

    public string Health(string resource)
    {
        var shown = Shown(resource);
        return $"{shown.HealthStatus}: {string.Join("; ", shown.HealthReports.Select(static r => r.Description).OfType<string>())}";
    }

    public object? Property(string resource, string name) => Shown(resource).Properties.FirstOrDefault(p => p.Name == name)?.Value;

    public Task<ExecuteCommandResult> TryAsync(string resource, string command, params (string Name, string Value)[] arguments) =>
        app.ResourceCommands.ExecuteCommandAsync(resource, command, new InteractionInputCollection(
            [.. arguments.Select(static a => new InteractionInput { Name = a.Name, InputType = InputType.Text, Value = a.Value })]), Ct);

    public async Task<JsonNode?> RunAsync(string resource, string command, params (string Name, string Value)[] arguments)
    {
        var result = await TryAsync(resource, command, arguments);
        Assert.True(result.Success, $"{command} of {resource}: {result.Message}");
        return result.Data is { } data ? JsonNode.Parse(data.Value) : null;
    }

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        await builder.DisposeAsync();
    }
}
