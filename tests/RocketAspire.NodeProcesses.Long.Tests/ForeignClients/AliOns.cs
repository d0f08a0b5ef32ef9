using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.NodeProcesses.Long.Tests.ForeignClients;

/// <summary>An installed ali-ons, once for all its tests.</summary>
public sealed class AliOns : IAsyncLifetime
{
    private static readonly TimeSpan InstallLimit = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ali-ons-");
    private string? _whyNot;

    public async ValueTask InitializeAsync()
    {
        using var limit = new CancellationTokenSource(InstallLimit);
        try
        {
            foreach (var file in Directory.GetFiles(Sources())) File.Copy(file, Path.Combine(_folder.FullName, Path.GetFileName(file)));
            _whyNot = await InstallAsync(limit.Token);
        }
        catch
        {
            // A fixture that failed to start isn't disposed of by the runner.
            await DisposeAsync();
            throw;
        }
    }

    public ValueTask DisposeAsync()
    {
        _folder.Refresh();
        if (_folder.Exists) _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    public void SkipIfNotInstalled()
    {
        if (_whyNot is not null) Assert.Skip(_whyNot);
    }

    /// <summary>Runs a script of <c>tests/clients/ali-ons</c>; its result is the last line that it writes.</summary>
    public async Task<JsonDocument> RunAsync(string script, object options, CancellationToken ct)
    {
        var (code, output, errors) = await RunAsync("node", [script, JsonSerializer.Serialize(options)], ct);
        Assert.True(code == 0, $"node ended with {code}: {errors}");
        TestContext.Current.TestOutputHelper?.WriteLine(errors + output);
        return JsonDocument.Parse(output.Trim().Split('\n')[^1]);
    }

    /// <summary>Null when the client is there, or why the tests can't run.</summary>
    private async Task<string?> InstallAsync(CancellationToken ct)
    {
        try
        {
            var (code, _, errors) = await RunAsync("npm", ["ci", "--no-audit", "--no-fund", "--ignore-scripts"], ct);
            return code == 0 ? null : $"npm could not install ali-ons: {errors.Trim().Split('\n')[0]}";
        }
        catch (Win32Exception)
        {
            return "npm is not installed";
        }
    }

    private Task<(int Code, string Output, string Errors)> RunAsync(string file, string[] arguments, CancellationToken ct) =>
        RunningProgram.RunAsync(new(file, arguments) { WorkingDirectory = _folder.FullName }, Timeout.InfiniteTimeSpan, ct);

    private static string Sources([CallerFilePath] string path = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(path)!, "..", "..", "clients", "ali-ons"));
}
