using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.TestSupport;
using static RocketAspire.Containers.Long.Tests.Publishing.PublishedShop;

#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>
/// <c>aspire deploy</c> with Docker Compose. The repository doesn't reference Aspire's package for Docker, so an environment of its
/// name stands in, and the test sends as the service would.
/// </summary>
public sealed class DeployRunTests : IAsyncDisposable
{
    private readonly TestCompose _compose = new("rocketmq");
    private readonly TemporaryFolder _homes = new();
    private int _deployments;

    [Fact]
    public async Task Deployments_start_and_change_a_cluster_that_returns_without_its_folder()
    {
        OurImage.Need();
        await _compose.ConnectAsync();
        Assert.True(await DeployAsync(nameServers: 1, "Orders"));
        var (secrets, broker) = (SecretsFile.Read(_compose.Output), await BrokerIdAsync());
        await SendAsync("Orders", offset: 0);

        Assert.True(await DeployAsync(nameServers: 1, "Orders", "Refunds"));
        Assert.Equal(broker, await BrokerIdAsync());
        await SendAsync("Refunds", offset: 0);

        Assert.False(await DeployAsync(nameServers: 2, "Orders", "Refunds"));
        Assert.Equal(broker, await BrokerIdAsync());
        // The tool then takes the engine for a remote one, and reaches the nodes through it.
        var remote = _compose.ToolOptions[1].Replace("env ", "env UNUSED=tcp://127.0.0.1 ", StringComparison.Ordinal);
        var restart = await ToolAsync("restart", _compose.Output, "--with", remote, "--route-poll", "0");
        Assert.True(restart.Code == 0, restart.ToString());
        Assert.True(await DeployAsync(nameServers: 2, "Orders", "Refunds"));
        await RebootWithoutFolderAsync();
        await SendAsync("Orders", offset: 1);
        Assert.Equal(secrets, SecretsFile.Read(_compose.Output));
    }

    public async ValueTask DisposeAsync()
    {
        await _compose.DisposeAsync();
        if (_compose.IsUp) await OurImage.RunAsync("volume", "rm", _compose.Project + "_application");
        _homes.Dispose();
    }

    private async Task RebootWithoutFolderAsync()
    {
        string[] containers = [.. ((string[])["prepare", "namesrv-1", "namesrv-2", "broker-a", "proxy"]).Select(_compose.ContainerOf)];
        await _compose.RunAsync("stop");
        Directory.Move(_compose.Output, _compose.Output + "-gone");
        try
        {
            await OurImage.DoneAsync(["start", .. containers]);
            await Eventually.TrueAsync("healthy containers", async () =>
            {
                var states = await OurImage.RunAsync(["inspect", "--format", "{{.State.Health.Status}}", .. containers[1..]]);
                return ProgramAnswer.Lines(states.Output).Distinct().SequenceEqual(["healthy"]);
            }, TimeSpan.FromMinutes(3));
        }
        finally
        {
            Directory.Move(_compose.Output + "-gone", _compose.Output);
        }
    }

    private async Task<string> BrokerIdAsync() =>
        (await OurImage.RunAsync("inspect", "--format", "{{.Id}}", _compose.ContainerOf("broker-a"))).Output.Trim();

    private async Task SendAsync(string topic, long offset)
    {
        var secret = SecretsFile.Read(_compose.Output)["ROCKETMQ_SERVICE_SHOP_SECRET"];
        var options = new RocketMQProducerOptions
        {
            NameServers = _compose.NameServers.Split(';')[0],
            Group = "shop",
            Credentials = new("service-shop", secret),
        };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);
        Assert.Equal(offset, (await producer.SendAsync(new RocketMQMessage(topic, "lamp"u8.ToArray()), Ct)).QueueOffset);
    }

    /// <summary>Each deployment has a fresh home folder, and so no cache.</summary>
    /// <returns>Whether the turn of the services has come.</returns>
    private async Task<bool> DeployAsync(int nameServers, params string[] topics)
    {
        var builder = DistributedApplication.CreateBuilder(
        [
            "--operation", "publish", "--step", "deploy", "--output-path", Path.GetDirectoryName(_compose.Output)!,
            $"--ASPIRE_HOME={_homes[$"{_deployments++}"]}", "--ASPIRE_INTERACTIVITY_ENABLED=false", "--ASPIRE_CONTAINER_RUNTIME=docker",
            .. _compose.Switches, "--image", ApacheImage ?? OurImage.Name, "--dashboard", "false", "--heap", "-Xms128m -Xmx512m",
        ]);
        builder.Services.AddLogging(static logging => logging.SetMinimumLevel(LogLevel.Error));
        builder.Services.AddSingleton<CommandRunner>(RunAsync);
        var cluster = builder.AddRocketMQ("rocketmq").WithTopology("single").WithNameServers(nameServers).WithAuthentication()
            .WithoutAutoCreation();
        var shop = builder.AddContainer("shop", "localhost/shop");
        foreach (var topic in topics) shop.WithReference(cluster.AddTopic(topic.ToLowerInvariant(), topic).WithQueues(1));
        var isDeployed = false;
        builder.AddResource(new DockerComposeStandIn())
            .WithPipelineStepFactory("up", _ => Task.FromResult(isDeployed = true), requiredBy: [WellKnownPipelineSteps.Deploy]);
        await using var app = builder.Build();
        await app.RunAsync(Ct);
        return isDeployed;
    }

    /// <summary>This machine may have Podman, and Compose as a program of its own.</summary>
    private async Task<ProgramAnswer> RunAsync(IReadOnlyList<string> words, Func<string, Task>? onLine, CancellationToken token)
    {
        if (words[1] != "compose") return await OurImage.RunAsync([.. words.Skip(1)]);
        var (code, output) = await _compose.AskAsync([.. words.Skip(2)]);
        return new(code, output, "");
    }

    private sealed class DockerComposeStandIn() : Resource("env"), IComputeEnvironmentResource;
}
