using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>An AppHost with a Compose environment, and the machine to which it deploys.</summary>
public abstract class ComposeDeployCase : IDisposable
{
    private const string Compose = "docker compose -p rocketmq -f OUT/docker-compose.yml ";

    protected ComposeDeployCase() =>
        Deployment = new(static () => new DockerComposeEnvironmentResource(), call => Docker.Answer(call, Deployment!.ClusterFolder));

    private protected TestDeployment Deployment { get; }

    private protected TestDocker Docker { get; set; } = new();

    private protected ClusterRecord Record => FormerFolder.Open(Deployment.ClusterFolder).Record!;

    private protected IEnumerable<string> ComposeCalls =>
        Deployment.Calls.Where(static call => call.StartsWith(Compose, StringComparison.Ordinal))
            .Select(static call => call[Compose.Length..]);

    public void Dispose()
    {
        Deployment.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Leaves the record and the nodes as 0.3.0 did: the one names no environment, and the others mount their files.</summary>
    private protected async Task DeployAsReleasedAsync(params string[] args)
    {
        await Deployment.DeploysAsync(args);
        var text = RecordFile.Write(Record with { Environment = null }).Replace(Revisions.Carried, "", StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(Deployment.ClusterFolder, RecordFile.Name), text);
        Docker.Start(Deployment.ClusterFolder);
    }

    private protected Dictionary<string, string> Files() =>
        Directory.EnumerateFiles(Deployment.ClusterFolder, "*", SearchOption.AllDirectories)
            .ToDictionary(static one => one, File.ReadAllText);

    /// <summary>Goes on in a copy of the cluster's folder, with an empty home folder.</summary>
    private protected void CheckOut(string name, bool hasSecrets)
    {
        var (source, files) = (Deployment.ClusterFolder, Files());
        (Deployment.Output, Deployment.Home) = (name, name + "-home");
        foreach (var (path, text) in files.Where(file => hasSecrets || Path.GetFileName(file.Key) != ".env"))
            Deployment.Folder.Write(Deployment.ClusterFolder + path[source.Length..], text);
    }
}
