using RocketAspire.Client;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>A cluster that is published for Compose, and whose nodes are stubs.</summary>
public abstract class StubDeploymentCase : IAsyncLifetime
{
    private protected TemporaryFolder Folder { get; } = new();

    private protected virtual string Published => Folder.Path;

    private protected SkippingTime Time { get; } = new();

    private protected StubNodes Nodes { get; private set; } = null!;

    private protected StubDeployment Deployment { get; private set; } = null!;

    private protected RocketMQClientOptions Options =>
        new() { NameServers = ["127.0.0.1:1"], RequestTimeout = Eventually.Limit, Time = Time };

    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        Deployment?.Dispose();
        if (Nodes is not null) await Nodes.DisposeAsync();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task StartAsync(string topology = "dledger")
    {
        await PublishAsync(topology);
        await Nodes.StartAsync();
    }

    /// <summary>Leaves the start of the nodes to the test, which may first replace their answers.</summary>
    private protected async Task PublishAsync(string topology, params string[] more)
    {
        await ToolRun.OfAsync(["publish", "compose", "--topology", topology, .. more, "--proxy", "false", "--output-path", Published]);
        var folder = await OpenAsync();
        Nodes = new(folder.Record!);
        Deployment = new(folder, Nodes);
    }

    private protected virtual Task<FormerFolder> OpenAsync() => Task.FromResult(FormerFolder.Open(Published));
}
