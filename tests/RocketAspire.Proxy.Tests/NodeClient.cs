using System.Diagnostics;
using System.Text.Json;

namespace RocketAspire.Proxy.Tests;

/// <summary>A script with Apache's client for Node.js, in the folder of <see cref="NodePackage"/>.</summary>
internal sealed class NodeClient(string folder) : IDisposable
{
    private Process? _process;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Start(string script, object options) => _process = Run("node", [script, JsonSerializer.Serialize(options)]);

    /// <summary>Reads lines until one says that so many were sent.</summary>
    public async Task SentAsync(int count)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        limit.CancelAfter(TimeSpan.FromSeconds(60));
        while (true)
        {
            var line = await _process!.StandardOutput.ReadLineAsync(limit.Token);
            if (line is null) Assert.Fail("node ended: " + await _process.StandardError.ReadToEndAsync(Ct));
            if (int.TryParse(line, out var sent) && sent >= count) return;
        }
    }

    /// <summary>Tells the script to end, and gives its last line.</summary>
    public async Task<JsonElement> FinishAsync()
    {
        _process!.StandardInput.Close();
        var output = (await _process.StandardOutput.ReadToEndAsync(Ct).WaitAsync(TimeSpan.FromMinutes(3), Ct)).Trim();
        return JsonDocument.Parse(output[(output.LastIndexOf('\n') + 1)..]).RootElement;
    }

    public void Dispose()
    {
        if (_process is { HasExited: false }) _process.Kill(entireProcessTree: true);
        _process?.Dispose();
    }

    private Process Run(string file, string[] arguments) =>
        Process.Start(
            new ProcessStartInfo(file, arguments)
            {
                WorkingDirectory = folder,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
}
