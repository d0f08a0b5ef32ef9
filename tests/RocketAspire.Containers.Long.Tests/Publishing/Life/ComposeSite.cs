using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>A Compose project. Apache's dashboard stays out, because its image would be pulled.</summary>
/// <param name="image">Has a tag for each of the two releases.</param>
internal sealed class ComposeSite(ProgressLog log, string image, ReleasePair releases) : Site(log)
{
    public TestCompose Compose { get; } = new();

    public override string Output => Compose.Output;

    public override string NameServers => Compose.NameServers;

    public override string[] RestartOptions => Compose.ToolOptions;

    public override string[] PublishSwitches(bool hasThirdHost) =>
    [
        .. Compose.Switches, "--image", image, "--image-tag", releases.Number(IsUpgraded), "--dashboard", "false",
        .. IsUpgraded ? Proxy : [],
    ];

    public override Task InstallAsync() => Task.CompletedTask;

    /// <summary>With <c>--rm</c>, Podman 4.3 would keep a core busy while it waits for the removal.</summary>
    public override Task SetUpAsync() => Compose.RunAsync("run", "--no-deps", "-T", "setup");

    public override async Task RemoveAsync(RecordedNode node)
    {
        await EngineAsync("stop", Compose.ContainerOf(node.Name));
        await EngineAsync("rm", Compose.ContainerOf(node.Name));
    }

    public override Task KillAsync(RecordedNode node) => EngineAsync("kill", Compose.ContainerOf(node.Name));

    public override async Task LoseAsync(string host)
    {
        await EngineAsync("kill", Compose.ContainerOf(host));
        await Compose.RunAsync("rm", "--force", "--stop", host, "prepare");
        await EngineAsync("volume", "rm", $"{Compose.Project}_{host}");
    }

    public override async Task<string> TroubleAsync()
    {
        var all = await Compose.RunAsync("logs", "--no-color");
        await File.AppendAllTextAsync(Path.Combine(Log.Folder, "containers.log"), all, Ct);
        return string.Join('\n', all.Split('\n').Where(static line => line.Contains(" WARN ") || line.Contains(" ERROR "))
            .GroupBy(static line => line.Split(' ')[0]).SelectMany(static container => container.TakeLast(5)));
    }

    public override ValueTask DisposeAsync() => Compose.DisposeAsync();

    private static Task<string> EngineAsync(params string[] args) =>
        PublishedShop.RunAsync("/", null, ContainerProgram.Find(null).Name, args);
}
