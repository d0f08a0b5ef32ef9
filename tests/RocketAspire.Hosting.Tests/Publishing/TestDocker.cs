using System.Text.Json;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>One machine's Docker, as far as a deployment uses it.</summary>
internal sealed class TestDocker
{
    public List<Container> Containers { get; } = [];

    public HashSet<string> Volumes { get; } = [];

    /// <summary>The marks of applications, by the names of their volumes.</summary>
    public Dictionary<string, string> Owners { get; } = [];

    /// <summary>The end of each command line that fails.</summary>
    public string? Failing { get; set; }

    public bool HasMessages { get; set; } = true;

    public int Processors { get; set; } = 8;

    public string SetupOutput { get; set; } = "";

    /// <summary>Those with which the set-up has run last.</summary>
    public Dictionary<string, string> Secrets { get; private set; } = [];

    /// <param name="folder">The path for which the call has <c>OUT</c>.</param>
    public ProgramAnswer Answer(string call, string folder)
    {
        if (Failing is not null && call.EndsWith(Failing, StringComparison.Ordinal)) return new(1, "", "no space left\n");
        switch (call.Split(' ')[1..])
        {
            case ["ps", .., var filter]:
                var project = filter.Split('=').ElementAtOrDefault(2);
                return Lines(Containers.Where(one => one.Project == (project ?? one.Project)).Select(static one => one.Id));
            case ["container", "inspect", .. var ids]:
                return Says(JsonSerializer.Serialize(Named(ids).Select(static one => one.Inspect())));
            case ["volume", "ls", .., var filter]:
                return Lines(Volumes.Where(name => name.Split('_')[0] == filter.Split('=')[2]));
            case ["volume", "inspect", .., var name]:
                return Owners.TryGetValue(name, out var owner) ? Says(owner + "\n") : new(1, "", "no such volume");
            case ["volume", "create", "--label", var label, var name]:
                Owners[name] = label.Split('=')[1];
                break;
            case ["info", ..]:
                return Says($"{Processors}\n");
            case ["run", ..]:
                return HasMessages ? new(1, "", "") : Says("no-messages\n");
            case ["logs", ..]:
                return Says("java.lang.OutOfMemoryError\n\tat Broker.main\n");
            case [("stop" or "start") and var verb, .. var ids]:
                Named(ids).ForEach(one => one.IsRunning = verb == "start");
                break;
            case ["rm", .. var ids]:
                Containers.RemoveAll(one => ids.Contains(one.Id));
                break;
            case ["compose", "-p", _, "-f", var file, .. var rest]:
                return Compose(folder + file.Split('/', '\\')[0]["OUT".Length..], rest);
        }

        return Says();
    }

    /// <summary>Replaces the nodes with those of a folder, as <c>rocketmq restart</c> does.</summary>
    public void Start(string path, bool replaces = true)
    {
        var folder = FormerFolder.Open(path);
        var (record, project) = (folder.Record!, folder.Record!.Project!);
        // With ACL 1.0, nodes read all accounts.
        var secrets = folder.Secrets.Where(pair => record.Release?.Major == 4 || pair.Key == PublishedSecrets.SecretVariable)
            .Select(static pair => $"{pair.Key}={pair.Value}");
        foreach (var node in record.Active)
        {
            var made =
                new Container(project, node.Name, path) { Variables = [.. secrets, $"{Publication.RevisionVariable}={node.Revision}"] };
            if (replaces) Containers.RemoveAll(one => one.Id == made.Id);
            if (Named([made.Id]).Count == 0) Containers.Add(made);
            Volumes.Add(made.Id);
        }
    }

    private static ProgramAnswer Lines(IEnumerable<string> lines) => Says(string.Join('\n', lines));

    private List<Container> Named(string[] ids) => Containers.FindAll(one => ids.Contains(one.Id));

    private ProgramAnswer Compose(string folder, string[] words)
    {
        if (words[0] == "up" && !words.Contains("--no-deps")) Start(folder, replaces: !words.Contains("--no-recreate"));
        if (words[0] != "run") return Says();
        Secrets = SecretsFile.Read(folder);
        return Says(SetupOutput);
    }

    internal sealed record Container(string Project, string Service, string Folder)
    {
        public string Id => $"{Project}_{Service}";

        public string[] Variables { get; init; } = [];

        public string? EnvironmentFile { get; init; }

        public string Network { get; init; } = "rocketmq_default";

        public bool IsRunning { get; set; } = true;

        public bool IsPaused { get; set; }

        public int Restarts { get; set; }

        public object? Health { get; set; }

        public object Inspect() => new
        {
            Id,
            RestartCount = Restarts,
            State = new { Running = IsRunning, Paused = IsPaused, Restarting = Restarts > 0, ExitCode = Restarts > 0 ? 1 : 0, Health },
            Mounts = new[] { new { Name = Id } },
            NetworkSettings = new { Networks = new Dictionary<string, object?> { [Network] = null } },
            Config = new
            {
                Env = Variables,
                Labels = new Dictionary<string, string?>
                {
                    ["com.docker.compose.project"] = Project,
                    ["com.docker.compose.service"] = Service,
                    ["com.docker.compose.project.working_dir"] = Folder,
                    ["com.docker.compose.project.environment_file"] = EnvironmentFile,
                },
            },
        };
    }
}
