using System.Diagnostics;
using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Store;

namespace RocketAspire.Bench.Yardstick;

/// <summary>
/// Brokers, one after the other, in a process that tells what it has used. It answers each line of its input with one line, and ends
/// with its input.
/// </summary>
internal sealed class MeteredBroker : IAsyncDisposable
{
    private static readonly CountingDevice Device = new();

    private readonly string _folder = Directory.CreateTempSubdirectory("rocketaspire-yardstick-").FullName;
    private readonly Process _process;

    public MeteredBroker(string nameServer)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(MeteredBroker).Assembly.Location, "metered", _folder, nameServer])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        // Neither compiling hot methods again nor spinning for work belongs to a request's cost.
        start.Environment["DOTNET_TieredCompilation"] = "0";
        start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
        _process = Process.Start(start)!;
    }

    /// <summary>The other process's side.</summary>
    public static async Task ServeAsync(string folder, string nameServer)
    {
        EmbeddedBroker? broker = null;
        while (await Console.In.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            if (line == "start")
            {
                if (broker is not null) await broker.DisposeAsync().ConfigureAwait(false);
                broker = await StartAsync(Path.Combine(folder, Path.GetRandomFileName()), nameServer).ConfigureAwait(false);
            }

            Console.WriteLine(line switch
            {
                "start" => broker!.Address.Text,
                "time" => Environment.CpuUsage.TotalTime.Ticks.ToString(CultureInfo.InvariantCulture),
                "calls" => Device.Calls.ToString(CultureInfo.InvariantCulture),
                "allocated" => GC.GetTotalAllocatedBytes(precise: true).ToString(CultureInfo.InvariantCulture),
                _ => GC.GetTotalMemory(forceFullCollection: true).ToString(CultureInfo.InvariantCulture),
            });
        }

        if (broker is not null) await broker.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Replaces the broker by one with an empty store, and returns its address.</summary>
    public Task<string> StartAsync() => AskAsync("start");

    /// <summary>Processor time and allocated bytes since the process began.</summary>
    public async Task<(TimeSpan Time, long Bytes)> UsedAsync() =>
        (TimeSpan.FromTicks(await NumberAsync("time").ConfigureAwait(false)), await NumberAsync("allocated").ConfigureAwait(false));

    /// <summary>Reads and writes of files since the process began.</summary>
    public Task<long> FileCallsAsync() => NumberAsync("calls");

    /// <summary>Bytes that survive a full collection.</summary>
    public Task<long> KeptAsync() => NumberAsync("kept");

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync().ConfigureAwait(false);
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static Task<EmbeddedBroker> StartAsync(string store, string nameServer) => EmbeddedBroker.StartAsync(
        new BrokerOptions
        {
            BrokerName = Path.GetFileNameWithoutExtension(store),
            BrokerIP1 = "127.0.0.1",
            BindAddress = IPAddress.Loopback,
            ListenPort = 0,
            NameServers = [nameServer],
            Store = new StoreOptions { RootDirectory = store, CommitLogFileSizeBytes = 64 * 1024 * 1024 },
        },
        NullLoggerFactory.Instance, TimeProvider.System, Device, CancellationToken.None);

    private async Task<long> NumberAsync(string what) =>
        long.Parse(await AskAsync(what).ConfigureAwait(false), CultureInfo.InvariantCulture);

    private async Task<string> AskAsync(string line)
    {
        await _process.StandardInput.WriteLineAsync(line).ConfigureAwait(false);
        return await _process.StandardOutput.ReadLineAsync().ConfigureAwait(false)
            ?? throw new InvalidOperationException("the broker's process has ended");
    }
}
