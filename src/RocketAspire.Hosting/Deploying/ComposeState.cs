using System.Text.Json;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;

namespace RocketAspire.Hosting.Deploying;

/// <summary>A container of a Compose project.</summary>
/// <param name="Folder">The folder from which Compose made it.</param>
internal sealed record ComposeContainer(string Service, bool IsRunning, string? Folder, IReadOnlyDictionary<string, string> Variables)
{
    public string? Revision => Variables.GetValueOrDefault(Publication.RevisionVariable);
}

/// <summary>What Docker or Podman has of a Compose project. The questions need no file, because they precede the publish.</summary>
/// <param name="Volumes">Their names without the project's.</param>
internal sealed record ComposeState(IReadOnlyList<ComposeContainer> Containers, IReadOnlyList<string> Volumes)
{
    private const string Label = "com.docker.compose.";

    public bool IsEmpty => Containers.Count == 0 && Volumes.Count == 0;

    public static async Task<ComposeState> ReadAsync(OuterProgram engine, string project)
    {
        string[] ofProject = ["--quiet", "--filter", $"label={Label}project={project}"];
        var ids = ProgramAnswer.Lines(await engine.DemandAsync(["ps", "--all", .. ofProject]).ConfigureAwait(false));
        var volumes = ProgramAnswer.Lines(await engine.DemandAsync(["volume", "ls", .. ofProject]).ConfigureAwait(false));
        var details = ids.Length == 0 ? "" : await engine.DemandAsync(["container", "inspect", .. ids]).ConfigureAwait(false);
        using var json = JsonDocument.Parse(string.IsNullOrWhiteSpace(details) ? "[]" : details);
        var prefix = project + "_";
        return new(
            [.. json.RootElement.EnumerateArray().Select(ContainerOf)],
            [.. volumes.Select(name => name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : name)]);
    }

    private static ComposeContainer ContainerOf(JsonElement container)
    {
        var config = container.GetProperty("Config");
        var variables = config.GetProperty("Env").Deserialize<string[]>() ?? [];
        var labels = config.GetProperty("Labels").Deserialize<Dictionary<string, string>>() ?? [];
        return new(
            labels.GetValueOrDefault(Label + "service", ""),
            container.GetProperty("State").GetProperty("Running").GetBoolean(),
            labels.GetValueOrDefault(Label + "project.working_dir"),
            variables.Select(static line => line.Split('=', 2)).DistinctBy(static pair => pair[0])
                .ToDictionary(static pair => pair[0], static pair => pair[^1]));
    }
}
