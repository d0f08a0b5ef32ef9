using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Production.Targets.Compose;

internal sealed class ComposeContainer(JsonNode json)
{
    public const string ProjectLabel = "com.docker.compose.project";

    public string Id => (string?)json["Id"] ?? Service;

    public string Service => Label("com.docker.compose.service") ?? "";

    public string? Project => Label(ProjectLabel);

    /// <summary>The folder from which Compose made it.</summary>
    public string? Folder => Label(ProjectLabel + ".working_dir");

    /// <summary>The path that Compose got as <c>--env-file</c>.</summary>
    public string? EnvironmentFile => Label(ProjectLabel + ".environment_file");

    /// <summary>Docker also calls a container running while it waits to restart it. Podman doesn't call a paused one so.</summary>
    public bool IsRunning => (Is("Running") || IsPaused) && !Is("Restarting");

    public bool IsPaused => Is("Paused");

    /// <summary>Whether it runs, and its health check has neither failed nor yet to succeed.</summary>
    public bool IsHealthy => IsRunning && Health is not ("starting" or "unhealthy");

    /// <summary>How often the engine has restarted it after its process ended.</summary>
    public int Restarts => (int?)json["RestartCount"] ?? 0;

    public IEnumerable<string> Networks => (json["NetworkSettings"]?["Networks"] as JsonObject ?? []).Select(static pair => pair.Key);

    public IEnumerable<string> Volumes => (json["Mounts"] as JsonArray ?? []).Select(static one => (string?)one?["Name"]).OfType<string>();

    public IReadOnlyDictionary<string, string> Variables { get; } = (json["Config"]?["Env"].Deserialize<string[]>() ?? [])
        .Select(static line => line.Split('=', 2)).DistinctBy(static pair => pair[0])
        .ToDictionary(static pair => pair[0], static pair => pair[^1]);

    public string? Revision => Variables.GetValueOrDefault(Publication.RevisionVariable);

    /// <summary>What the engine knows against it, as the end of a sentence; null when it is healthy or still on its first start.</summary>
    public string? Trouble
    {
        get
        {
            if (IsPaused) return "is paused";
            if (IsHealthy) return null;
            if (Is("OOMKilled")) return "was killed at its memory limit (OOMKilled)";
            if ((string?)State?["Error"] is { Length: > 0 } error) return "can't start: " + error;
            var code = (int?)State?["ExitCode"] ?? 0;
            if (Restarts > 0) return code == 0 ? "keeps restarting" : $"keeps restarting with exit code {code}";
            if (code != 0) return $"has ended with exit code {code}";
            return IsRunning && Health == "unhealthy" ? "fails its health check" : null;
        }
    }

    /// <summary>What its last health check has printed since its start; empty when it is healthy or doesn't run.</summary>
    public string HealthOutput
    {
        get
        {
            var last = (State?["Health"]?["Log"] as JsonArray)?.LastOrDefault();
            var isOfEarlierStart = TimeOf(last?["Start"]) < TimeOf(State?["StartedAt"]);
            return !IsRunning || IsHealthy || isOfEarlierStart ? "" : (string?)last?["Output"] ?? "";
        }
    }

    private JsonNode? State => json["State"];

    private string? Health => (string?)State?["Health"]?["Status"];

    private static DateTimeOffset? TimeOf(JsonNode? text) =>
        DateTimeOffset.TryParse((string?)text, CultureInfo.InvariantCulture, out var time) ? time : null;

    private bool Is(string flag) => (bool?)State?[flag] == true;

    private string? Label(string key) => (string?)json["Config"]?["Labels"]?[key];
}
