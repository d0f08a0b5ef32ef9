using System.Globalization;
using System.Runtime.CompilerServices;
using RocketAspire.Testing.Chaos;

namespace RocketAspire.Testing;

/// <summary>
/// Tests whether a service survives duplicates, reordering, failovers and crashes. It runs a test without faults, repeats it with faults
/// chosen by random seeds, and compares the results.
/// </summary>
public static class RocketMQChaos
{
    internal const string SeedVariable = "ROCKETASPIRE_CHAOS_SEED";

    /// <inheritdoc cref="RunAsync(RocketMQChaosOptions, Func{RocketMQChaosRun, Task})"/>
    /// <param name="seeds">How many seeds to try after the run without faults, at least 1. All other options have their defaults.</param>
    public static Task<RocketMQChaosReport> RunAsync(int seeds, Func<RocketMQChaosRun, Task> test) =>
        RunAsync(new() { Seeds = seeds }, test);

    /// <summary>
    /// Runs a test once without faults and then with the faults of each seed, one run at a time and each on a new server. An exception from
    /// the run without faults reaches the caller unchanged.
    /// </summary>
    /// <param name="test">
    /// The test. It must create all its state, such as a database, in each run, and call <c>SettleAsync</c> after its last send.
    /// </param>
    /// <returns>A report of the faults that fired and of the cases that weren't tried.</returns>
    /// <exception cref="RocketMQChaosException">
    /// The test failed with a seed, no fault fired in any run, or <c>ROCKETASPIRE_CHAOS_SEED</c> isn't a number.
    /// </exception>
    /// <exception cref="ArgumentException">An option is out of range, or <c>Server.Folder</c> is set.</exception>
    /// <exception cref="InvalidOperationException">The test returned without calling <c>SettleAsync</c> after its last send.</exception>
    [OverloadResolutionPriority(1)] // Lets callers write new() { … }, which could also be a number.
    public static async Task<RocketMQChaosReport> RunAsync(RocketMQChaosOptions options, Func<RocketMQChaosRun, Task> test)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(test);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Seeds, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(options.FirstSeed);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.RecoveryTime, TimeSpan.Zero);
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
