using RocketAspire.Bench;
using RocketAspire.Bench.Compare;
using RocketAspire.Bench.TestServers;
using RocketAspire.Bench.Yardstick;

switch (args)
{
    case ["costs"]:
        return await MessageCosts.CheckAsync().ConfigureAwait(false);
    case ["against", var checkout]:
        return await Throughput.CompareAsync(checkout).ConfigureAwait(false);
    case ["scale", .. var rest]:
        await Scale.PrintAsync(rest.FirstOrDefault()).ConfigureAwait(false);
        return 0;
    case ["growth", .. var rest]:
        await Growth.PrintAsync(rest.FirstOrDefault()).ConfigureAwait(false);
        return 0;
    case ["test-server", .. var rest]:
        return await TestServerCommand.RunAsync(rest).ConfigureAwait(false);
    case ["times"]:
        return await PromisedTimes.CheckAsync().ConfigureAwait(false);
    // The child process of costs and growth.
    case ["metered", var folder, var nameServer]:
        await MeteredBroker.ServeAsync(folder, nameServer).ConfigureAwait(false);
        return 0;
}

// The thread pool reads these settings at its first use. The commands above keep the defaults.
// Threads that spin for work take the processor from the servers that are measured.
AppContext.SetData("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit", "0");
// The load never blocks, so more threads than cores would only wake each other.
AppContext.SetSwitch("System.Threading.ThreadPool.HillClimbing.Disable", true);
return await (args is ["compare", ..] ? CompareCommand.RunAsync(args) : BenchCommand.RunAsync(args, Console.Out, Console.Error))
    .ConfigureAwait(false);
