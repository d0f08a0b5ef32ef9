using System.Globalization;
using System.Runtime.CompilerServices;
using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing;

/// <summary>Runs a test once without faults and then with the faults of each seed, and judges the service by the results.</summary>
public static class RocketMQChaos
{
    internal const string SeedVariable = "ROCKETASPIRE_CHAOS_SEED";

    /// <inheritdoc cref="RunAsync(RocketMQChaosOptions, Func{RocketMQChaosRun, Task})"/>
    /// <param name="seeds">How many runs with faults follow the run without.</param>
    public static Task<RocketMQChaosReport> RunAsync(int seeds, Func<RocketMQChaosRun, Task> test) =>
        RunAsync(new() { Seeds = seeds }, test);

    /// <summary>
    /// Runs the test many times, one run after the other. What the run without faults throws reaches the caller unchanged.
    /// </summary>
    /// <param name="test">It creates all its state, such as a database, again in each run.</param>
    /// <exception cref="RocketMQChaosException">A seed failed, or no fault fired in any run.</exception>
    [OverloadResolutionPriority(1)] // Lets callers write new() { … }, which could also be a number.
    public static async Task<RocketMQChaosReport> RunAsync(RocketMQChaosOptions options, Func<RocketMQChaosRun, Task> test)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(test);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Seeds, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(options.FirstSeed);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.QuietTime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(options.QuietTime, options.Timeout);
        if (options.Server.Folder is not null)
            throw new ArgumentException("Server.Folder would carry the messages of one run into the next. Leave it null.", nameof(options));
        ArgumentNullException.ThrowIfNull(options.Replay);
        if (options.Replay.Count == 0 && Environment.GetEnvironmentVariable(SeedVariable) is { Length: > 0 } text)
        {
            options = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seed)
                ? options with { FirstSeed = seed, Seeds = 1 }
                : throw new RocketMQChaosException($"{SeedVariable} is '{text}'. Set it to the number of a seed, or remove it.");
            await Console.Error.WriteLineAsync($"{SeedVariable} limits this chaos test to seed {seed}.").ConfigureAwait(false);
        }

        return await new ChaosTrial(options, test).RunAsync().ConfigureAwait(false);
    }
}
