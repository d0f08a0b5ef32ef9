using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>The commands of Docker or Podman for a cluster's project. Each step connects with its own cancellation.</summary>
/// <param name="Program">For short questions.</param>
internal sealed record ComposeEngine(ComposeSite Site, OuterProgram Program, DeployedCluster Cluster)
{
    /// <summary>For commands that wait for containers.</summary>
    public OuterProgram Patient => Program with { Limit = DeploySite.WorkLimit };

    /// <summary>For commands that must also run after a cancellation.</summary>
    public OuterProgram Cleanup => Program with { Token = CancellationToken.None };

    public ComposeDriver Compose => new(Patient.With("compose", "-p", Cluster.Project), Cluster.Folder);

    public static async Task<ComposeEngine> ConnectAsync(IDeployContext context, DeployedCluster cluster)
    {
        var site = new ComposeSite(context);
        var program = await site.EngineAsync().ConfigureAwait(false);
        return new(site, program, cluster);
    }

    /// <summary>Runs a command that needs these services, and ends it when they can't start.</summary>
    public Task RunWatchedAsync(OuterProgram command, IReadOnlyList<string> services) =>
        new ComposeWatch(Site, Cluster, services).RunAsync(command);
}
