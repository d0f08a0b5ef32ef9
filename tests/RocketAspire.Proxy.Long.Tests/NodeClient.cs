using System.Diagnostics;
using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Long.Tests;

/// <summary>A script with Apache's client for Node.js, in the folder of <see cref="NodePackage"/>.</summary>
internal sealed class NodeClient(string folder) : IDisposable
{
    private RunningProgram? _node;

    public void Start(string script, object options) =>
        _node = new(new ProcessStartInfo("node", [script, JsonSerializer.Serialize(options)]) { WorkingDirectory = folder });

    public Task SentAsync(int count) => _node!.PrintsAsync(
        $"a count of {count} sent messages",
        () => _node.OutputLines.Any(line => int.TryParse(line, out var sent) && sent >= count),
        TimeSpan.FromSeconds(60));

    /// <summary>Tells the script to end, and gives its last line.</summary>
    public async Task<JsonElement> FinishAsync()
    {
        _node!.Input.Close();
        await _node.ExitAsync(TimeSpan.FromMinutes(3));
        return JsonElement.Parse(_node.Output.Trim().Split('\n')[^1]);
    }

    public void Dispose() => _node?.Dispose();
}
