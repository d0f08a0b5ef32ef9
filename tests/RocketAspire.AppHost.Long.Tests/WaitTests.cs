using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>Each wait for a cluster, a topic and a group stands beside the same wait for a plain resource, and must end alike.</summary>
public sealed class WaitTests : IAsyncDisposable
{
    private const string Plain = "plain";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    // The group's name is the one that a hidden resource for the topic would get.
    private static readonly string[] Targets = [Plain, "rocketmq", "stock", "stock-available"];

    private readonly ConcurrentQueue<string> _events = [];
    private readonly IDistributedApplicationTestingBuilder _builder = DistributedApplicationTestingBuilder.Create("--port-offset", "auto");
    private readonly IResourceBuilder<RocketMQClusterResource> _cluster;
    private readonly IResourceBuilder<ExecutableResource> _plain;
    private DistributedApplication _app = null!;

    public WaitTests()
    {
        _plain = Program(Plain);
        _cluster = _builder.AddRocketMQ("rocketmq").WithTopology("single").WithProxy(false).WithConsole(false);
        _cluster.AddConsumerGroup("stock-available").WithSubscription(_cluster.AddTopic("stock"));
    }

    [Fact]
    public async Task Each_kind_of_wait_ends_at_its_moment_and_a_lost_node_skips_no_ready_handler()
    {
        _cluster.WithNameServers(2);
        var handlers = new TaskCompletionSource();
        foreach (var target in Targets)
        {
            Of(target).OnResourceReady((_, _, token) => handlers.Task.WaitAsync(token));
            Of(target).OnResourceStopped((_, _, _) => Note("stopped " + target));
        }

        Waiters("started", static (waiter, target) => waiter.WaitForStart(target));
        Waiters("ready", static (waiter, target) => waiter.WaitFor(target));
        Waiters("ended", static (waiter, target) => waiter.WaitForCompletion(target));
        await BeginAsync();

        await AllAsync("started", KnownResourceStates.Running);
        await RocketMQ.WaitUntilHealthyAsync(Ct);
        await RocketMQ.GetNode("namesrv-2").KillAsync(Ct);
        await Eventually.TrueAsync("the topic's text", () => Source("stock")?.Contains("still works on broker-a") == true, Limit);
        await AllAsync("ready", KnownResourceStates.Waiting);
        Assert.Equal("namesrv-2: killed by the command Kill", Source("rocketmq"));
        Assert.Equal(HealthStatus.Degraded, Shown("stock")!.HealthStatus);
        Assert.Contains(Shown("stock")!.HealthReports, static report => report.Description == "stock still works on broker-a");

        handlers.SetResult();
        await AllAsync("ready", KnownResourceStates.Running);
        await AllAsync("ended", KnownResourceStates.Waiting);

        await RocketMQ.StopAsync(Ct);
        await AllAsync("ended", KnownResourceStates.Running, except: Plain);
        await RunAsync(Plain, KnownResourceCommands.StopCommand);
        await Eventually.TrueAsync("the events of the end", () => Targets.All(target => _events.Contains("stopped " + target)), Limit);
    }

    [Fact]
    public async Task A_ready_handler_that_fails_fails_the_services_that_wait_until_a_restart()
    {
        var hasData = false;
        foreach (var target in Targets.Except(["rocketmq"]))
            Of(target).OnResourceReady((_, _, _) => Volatile.Read(ref hasData) ? Task.CompletedTask : throw new IOException("no data"));
        Waiters("ready", static (waiter, target) => waiter.WaitFor(target, WaitBehavior.WaitOnResourceUnavailable));
        await BeginAsync();

        await AllAsync("ready", KnownResourceStates.FailedToStart, except: "rocketmq");
        await UntilAsync("ready-rocketmq", KnownResourceStates.Running);

        Volatile.Write(ref hasData, true);
        await RocketMQ.RestartAsync(Ct);
        await RunAsync("ready-stock", KnownResourceCommands.StartCommand);
        await UntilAsync("ready-stock", KnownResourceStates.Running);
    }

    [Theory]
    [InlineData("setting")]
    [InlineData("nodes")]
    [InlineData("wait")]
    public async Task A_target_that_fails_to_start_ends_the_waits_that_ask_for_it(string cause)
    {
        _plain.OnBeforeResourceStarted(static (_, _, _) => throw new InvalidOperationException("broken"));
        if (cause == "setting") _cluster.WithBrokerSetting("flushDiskType", "NEVER");
        if (cause == "wait") _cluster.WaitFor(_plain, WaitBehavior.StopOnResourceUnavailable);
        foreach (var node in cause == "nodes" ? _cluster.Resource.Nodes : [])
            Of(node.Name).OnBeforeResourceStarted(static (_, _, _) => throw new InvalidOperationException("broken"));
        Waiters("ready", static (waiter, target) => waiter.WaitFor(target, WaitBehavior.StopOnResourceUnavailable));
        Waiters("started", static (waiter, target) => waiter.WaitForStart(target, WaitBehavior.StopOnResourceUnavailable));
        Waiters("ended", static (waiter, target) => waiter.WaitForCompletion(target));
        Waiters("patient", static (waiter, target) => waiter.WaitFor(target, WaitBehavior.WaitOnResourceUnavailable));
        await BeginAsync();

        foreach (var kind in (string[])["ready", "started", "ended"]) await AllAsync(kind, KnownResourceStates.FailedToStart);
        await AllAsync("patient", KnownResourceStates.Waiting);
        foreach (var target in Targets)
        {
            await Assert.ThrowsAsync<DistributedApplicationException>(() => _app.ResourceNotifications
                .WaitForResourceHealthyAsync(target, WaitBehavior.StopOnResourceUnavailable, Ct).WaitAsync(Limit, Ct));
        }
    }

    [Theory]
    [InlineData(WaitType.WaitUntilHealthy)]
    [InlineData(WaitType.WaitForCompletion)]
    public async Task A_cluster_that_waits_starts_no_node_before_its_wait_and_its_handlers_have_ended(WaitType type)
    {
        using var folder = new TemporaryFolder();
        var first = _builder.AddExecutable("first", TestProgram.Command, ".", type == WaitType.WaitForCompletion
            ? TestProgram.Arguments("variables", "NONE", folder["env"])
            : TestProgram.Arguments("sleep")).WithExplicitStart().OnBeforeResourceStarted((_, _, _) => Note("first"));
        _plain.WithAnnotation(new WaitAnnotation(first.Resource, type));
        _cluster.WithAnnotation(new WaitAnnotation(first.Resource, type)).OnBeforeResourceStarted((_, _, _) => Note("cluster"));
        foreach (var node in _cluster.Resource.Nodes) Of(node.Name).OnBeforeResourceStarted((_, _, _) => Note("node"));
        await BeginAsync();

        foreach (var target in Targets) await UntilAsync(target, KnownResourceStates.Waiting);
        await Assert.ThrowsAsync<InvalidOperationException>(() => RocketMQ.StopAsync(Ct));
        await RunAsync("first", KnownResourceCommands.StartCommand);
        await UntilAsync(Plain, KnownResourceStates.Running);
        await RocketMQ.WaitUntilHealthyAsync(Ct);
        Assert.Equal(["cluster", "first", "node", "node"], _events);

        await RocketMQ.RestartAsync(Ct);
        Assert.Equal(["cluster", "node", "node"], _events.Skip(4));
    }

    [Fact]
    public async Task The_command_start_ends_the_wait_of_a_cluster_and_repeats_a_start_that_has_failed()
    {
        var attempts = 0;
        _cluster.WaitFor(_plain.WithExplicitStart()).OnBeforeResourceStarted((_, _, _) =>
            Interlocked.Increment(ref attempts) == 1 ? throw new InvalidOperationException("not yet") : Task.CompletedTask);
        await BeginAsync();
        foreach (var name in (string[])["rocketmq", "stock", "namesrv-1", "broker-a"])
            await UntilAsync(name, KnownResourceStates.FailedToStart);
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => RocketMQ.WaitUntilHealthyAsync(Ct));
        Assert.EndsWith("can't start: not yet", refused.Message, StringComparison.Ordinal);

        var second = RunAsync("rocketmq", "start");
        await UntilAsync("rocketmq", KnownResourceStates.Waiting);
        await RunAsync("rocketmq", "start");
        await second;
        Assert.Equal((2, HealthStatus.Healthy), (attempts, Shown("stock")!.HealthStatus));
    }

    [Fact]
    public async Task A_node_that_is_lost_before_the_first_check_skips_neither_handlers_nor_the_AppHosts_own_checks()
    {
        var isSeeded = false;
        _builder.Services.AddHealthChecks().AddCheck("seeded", () =>
            Volatile.Read(ref isSeeded) ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
        _cluster.WithNameServers(2);
        foreach (var target in (string[])[Plain, "stock"]) Of(target).WithHealthCheck("seeded").OnResourceReady((_, _, _) => Note(target));
        Waiters("ready", static (waiter, target) => waiter.WaitFor(target));
        await BeginAsync();
        await UntilAsync("ready-stock-available", KnownResourceStates.Running);
        await RocketMQ.GetNode("namesrv-2").KillAsync(Ct);
        await Eventually.TrueAsync("the topic to say that it works", () => Source("stock")?.Contains("still works") == true, Limit);
        Assert.Equal([KnownResourceStates.Waiting, KnownResourceStates.Waiting], [State("ready-plain"), State("ready-stock")]);

        Volatile.Write(ref isSeeded, true);
        await AllAsync("ready", KnownResourceStates.Running);
        Assert.Equal([Plain, "stock"], _events.Order());
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is not null) await _app.DisposeAsync();
        await _builder.DisposeAsync();
    }

    private RocketMQClusterHandle RocketMQ => _app.GetRocketMQ("rocketmq");

    private IResourceBuilder<IResource> Of(string name) => _builder.CreateResourceBuilder(_builder.Resources.Single(r => r.Name == name));

    private IResourceBuilder<ExecutableResource> Program(string name) =>
        _builder.AddExecutable(name, TestProgram.Command, ".", TestProgram.Arguments("sleep"));

    /// <summary>Adds a service for each target. It refers to the cluster, as a real one does.</summary>
    private void Waiters(string kind, Action<IResourceBuilder<ExecutableResource>, IResourceBuilder<IResource>> wait)
    {
        foreach (var target in Targets) wait(Program($"{kind}-{target}").WithReference(_cluster), Of(target));
    }

    /// <summary>The start of an application returns only when no resource waits any more.</summary>
    private async Task BeginAsync()
    {
        _app = await _builder.BuildAsync(Ct);
        _ = _app.StartAsync(Ct).ContinueWith(static start => start.Exception, TaskScheduler.Default);
    }

    private async Task AllAsync(string kind, string state, string? except = null)
    {
        foreach (var target in Targets.Where(name => name != except)) await UntilAsync($"{kind}-{target}", state);
    }

    private async Task UntilAsync(string name, string state)
    {
        Task reached = _app.ResourceNotifications.WaitForResourceAsync(name, state, Ct).WaitAsync(Limit, Ct);
        await reached.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(reached.IsCompletedSuccessfully, $"{name} is {State(name)}, not {state}");
    }

    private async Task RunAsync(string name, string command)
    {
        var result = await _app.ResourceCommands.ExecuteCommandAsync(name, command, Ct);
        Assert.True(result.Success, result.Message);
    }

    private CustomResourceSnapshot? Shown(string name) =>
        _app.ResourceNotifications.TryGetCurrentState(name, out var e) ? e.Snapshot : null;

    private string? State(string name) => Shown(name)?.State?.Text;

    private string? Source(string name) =>
        Shown(name)?.Properties.FirstOrDefault(static p => p.Name == CustomResourceKnownProperties.Source)?.Value as string;

    private Task Note(string what)
    {
        _events.Enqueue(what);
        return Task.CompletedTask;
    }
}
