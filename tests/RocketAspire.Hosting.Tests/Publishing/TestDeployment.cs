using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Production.Programs;
using RocketAspire.TestSupport;

#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Runs <c>aspire deploy</c> with an environment that only notes its turn, and with programs that a test answers for.</summary>
/// <param name="answer">Gets a command line, and returns what the program says.</param>
internal sealed class TestDeployment(Func<IResource> environment, Func<string, ProgramAnswer> answer) : IDisposable
{
    /// <summary>The call that stands for the deployment of the services.</summary>
    public const string Services = "services";

    public TemporaryFolder Folder { get; } = new();

    public Func<IResource> Environment { get; set; } = environment;

    public Action<IResourceBuilder<RocketMQClusterResource>> Shape { get; set; } = static _ => { };

    public string Output { get; set; } = "out";

    /// <summary>Has Aspire's deployment cache.</summary>
    public string Home { get; set; } = "home";

    /// <summary>The Compose file that the environment publishes.</summary>
    public string ApplicationFile { get; set; } = """
        services:
          shop:
            image: "${SHOP_IMAGE}"
            networks:
              - "aspire"
          web:
            networks:
              - "aspire"
        networks:
          aspire:
            driver: "bridge"
        """;

    /// <summary>The command lines of the last run, with <c>OUT</c> for the cluster's folder.</summary>
    public List<string> Calls { get; } = [];

    public string ClusterFolder => Path.Combine(Folder[Output], "rocketmq");

    public static ProgramAnswer Says(string output = "") => new(0, output, "");

    public void Dispose() => Folder.Dispose();

    /// <returns>The warnings and errors.</returns>
    public async Task<string> RunAsync(string step = "deploy", params string[] args)
    {
        Calls.Clear();
        string[] usual = ["--ASPIRE_HOME=" + Folder[Home], "--ASPIRE_CONTAINER_RUNTIME=docker", "--ASPIRE_INTERACTIVITY_ENABLED=false"];
        var said = await Pipeline.RunAsync(Folder[Output], step, [.. usual, .. args], Compose);
        return string.Join('\n', said.Where(static line => line.Split(':')[0] is "Error" or "Warning"));
    }

    /// <summary>Insists that the deployment stops before the services, with these words.</summary>
    public async Task RefusesAsync(string words, params string[] args)
    {
        Assert.Contains(words, await RunAsync("deploy", args), StringComparison.Ordinal);
        Assert.DoesNotContain(Services, Calls);
    }

    /// <summary>Insists that the services are deployed last, and without a warning.</summary>
    public async Task DeploysAsync(params string[] args)
    {
        Assert.Equal("", await RunAsync("deploy", args));
        Assert.Equal(Services, Calls[^1]);
    }

    public async Task<ProgramAnswer> AnswerAsync(IReadOnlyList<string> words, Func<string, Task>? onLine, CancellationToken token)
    {
        var call = string.Join(' ', words).Replace(ClusterFolder, "OUT", StringComparison.Ordinal).Replace(@"OUT\", "OUT/");
        Calls.Add(call);
        var said = answer(call);
        if (onLine is null) return said;
        foreach (var line in ProgramAnswer.Lines(said.Output)) await onLine(line).WaitAsync(token);
        return said;
    }

    private void Compose(IDistributedApplicationBuilder builder)
    {
        builder.Services.AddSingleton<CommandRunner>(AnswerAsync);
        var cluster = builder.AddRocketMQ("rocketmq").WithTopology("single").WithNameServers(1);
        Shape(cluster);
        builder.AddContainer("shop", "localhost/shop").WithReference(cluster.AddTopic("orders"));
        builder.AddResource(Environment())
            .WithPipelineStepFactory("publish-env", WriteAsync, requiredBy: [WellKnownPipelineSteps.Publish])
            .WithPipelineStepFactory("prepare-env", static _ => Task.CompletedTask, [WellKnownPipelineSteps.Publish])
            .WithPipelineStepFactory("up-env", UpAsync, [WellKnownPipelineSteps.DeployPrereq], [WellKnownPipelineSteps.Deploy]);
    }

    private Task WriteAsync(PipelineStepContext context)
    {
        Directory.CreateDirectory(Folder[Output]);
        return File.WriteAllTextAsync(Path.Combine(Folder[Output], "docker-compose.yaml"), ApplicationFile, context.CancellationToken);
    }

    private Task UpAsync(PipelineStepContext context)
    {
        Calls.Add(Services);
        return Task.CompletedTask;
    }
}
