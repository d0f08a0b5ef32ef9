using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.ProofShop;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests.Proof;

/// <summary>The instances of the shop, each in a process of its own.</summary>
internal sealed class ShopProcesses(params string[] arguments) : IDisposable
{
    private readonly Process?[] _processes = new Process?[Seller.Instances];
    private readonly ConcurrentQueue<string> _output = [];

    public string LogTail => string.Join('\n', _output.TakeLast(40).Select(static line => line[..Math.Min(line.Length, 400)]));

    public Process this[int instance] => _processes[instance]!;

    /// <summary>Kills the instance if it runs.</summary>
    public void Restart(int instance)
    {
        Kill(instance);
        var start = new ProcessStartInfo("dotnet", [typeof(Seller).Assembly.Location, $"--instance={instance}", .. arguments])
        {
            WorkingDirectory = AppContext.BaseDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // A killed process would leave its diagnostic socket behind.
            Environment = { ["DOTNET_EnableDiagnostics"] = "0" },
        };
        var process = _processes[instance] = Process.Start(start)!;
        process.OutputDataReceived += (_, line) => _output.Enqueue($"{instance} {line.Data}");
        process.ErrorDataReceived += (_, line) => _output.Enqueue($"{instance} {line.Data}");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public void AssertRunning() => Assert.False(_processes.Any(static process => process!.HasExited), $"an instance has ended:\n{LogTail}");

    public void Dispose()
    {
        for (var i = 0; i < _processes.Length; i++) Kill(i);
    }

    private void Kill(int instance)
    {
        _processes[instance]?.KillAndWait();
        _processes[instance]?.Dispose();
        _processes[instance] = null;
    }
}
