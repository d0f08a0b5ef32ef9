using System.Diagnostics;
using System.Net.Http.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Long.Tests;

/// <summary>An instance of the sample CapOrders in a process of its own.</summary>
internal sealed class SampleProcess : IAsyncDisposable
{
    private readonly RunningProgram _program;
    private readonly HttpClient _http;

    private SampleProcess(RunningProgram program, string address)
    {
        _program = program;
        _http = new HttpClient { BaseAddress = new Uri(address) };
    }

    public static async Task<SampleProcess> StartAsync(string nameServers, string database)
    {
        var address = $"http://127.0.0.1:{FreePorts.Next()}";
        var start = new ProcessStartInfo("dotnet",
            [Path.Combine(AppContext.BaseDirectory, "CapOrders.dll"), "--urls", address, "--Logging:Console:LogLevel:Default=None"])
        {
            WorkingDirectory = AppContext.BaseDirectory,
            Environment =
            {
                ["ConnectionStrings__rocketmq"] = nameServers,
                ["ConnectionStrings__shop"] = database,
            },
        };
        var sample = new SampleProcess(new RunningProgram(start), address);
        try
        {
            await Eventually.TrueAsync("the sample to answer", async () => await sample.CountAsync() is not null, TimeSpan.FromSeconds(40));
            return sample;
        }
        catch
        {
            await sample.DisposeAsync();
            throw;
        }
    }

    /// <summary>False: CAP hasn't created its tables yet.</summary>
    public async Task<bool> OrderAsync(string item)
    {
        using var answer = await _http.PostAsync($"/orders/{item}", null, Ct);
        return answer.IsSuccessStatusCode;
    }

    /// <summary>Null: it doesn't answer.</summary>
    public async Task<Parcels?> CountAsync()
    {
        try
        {
            return await _http.GetFromJsonAsync<Parcels>("/parcels", Ct);
        }
        catch (HttpRequestException) when (!_program.HasExited)
        {
            return null;
        }
    }

    /// <summary>Ends the process without a chance to finish anything.</summary>
    public void Kill() => _program.Process.Kill();

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        _program.Dispose();
        return ValueTask.CompletedTask;
    }

    internal sealed record Parcels(long Packed, long Repeated);
}
