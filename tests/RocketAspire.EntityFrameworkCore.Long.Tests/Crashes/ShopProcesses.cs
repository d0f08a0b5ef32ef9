using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.OutboxCrash.Service;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests.Crashes;

/// <summary>The instances of the shop, each in a process of its own.</summary>
internal sealed class ShopProcesses(params string[] arguments) : IDisposable
{
    private readonly RunningProgram?[] _processes = new RunningProgram?[Seller.Instances];
    private readonly ConcurrentQueue<string> _output = [];

    public string LogTail => string.Join('\n', _output.TakeLast(40).Select(static line => line[..Math.Min(line.Length, 400)]));

    public Process this[int instance] => _processes[instance]!.Process;

    /// <summary>Kills the instance if it runs.</summary>
    public void Restart(int instance)
    {
        Kill(instance);
        var start = new ProcessStartInfo("dotnet", [typeof(Seller).Assembly.Location, $"--instance={instance}", .. arguments])
        {
            WorkingDirectory = AppContext.BaseDirectory,
            // A killed process would leave its diagnostic socket behind.
            Environment = { ["DOTNET_EnableDiagnostics"] = "0" },
        };
        _processes[instance] = new(start, line => _output.Enqueue($"{instance} {line}"));
    }

    public void AssertRunning() => Assert.False(_processes.Any(static process => process!.HasExited), $"an instance has ended:\n{LogTail}");

    public void Dispose()
    {
        for (var i = 0; i < _processes.Length; i++) Kill(i);
    }

    private void Kill(int instance)
    {
        _processes[instance]?.Dispose();
        _processes[instance] = null;
    }
}
