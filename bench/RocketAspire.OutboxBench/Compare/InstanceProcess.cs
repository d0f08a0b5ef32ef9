using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using RocketAspire.OutboxBench.Services;

namespace RocketAspire.OutboxBench.Compare;

/// <summary>The child process that runs an <see cref="Instance"/>. It ends when its input closes.</summary>
internal sealed class InstanceProcess(Library library) : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [typeof(Instance).Assembly.Location, "instance"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    /// <summary>Sends the settings or a load, and returns the number of new orders.</summary>
    public async Task<int> AskAsync<T>(T request)
    {
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(request));
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            var isAnswer = line.StartsWith(Instance.AnswerPrefix, StringComparison.Ordinal);
            if (isAnswer) return int.Parse(line.AsSpan(Instance.AnswerPrefix.Length), CultureInfo.InvariantCulture);
        }

        throw new InvalidOperationException($"An instance of {library} has ended. Its error is above.");
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.BaseStream.Close();
        await Task.WhenAny(_process.WaitForExitAsync(), Task.Delay(StopTimeout));
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
