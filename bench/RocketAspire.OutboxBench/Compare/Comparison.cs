using RocketAspire.OutboxBench.Services;

namespace RocketAspire.OutboxBench.Compare;

/// <summary>Gives the contestants of one setup the same work by turns.</summary>
internal sealed class Comparison(Servers servers, int rounds, int warmupSeconds, int seconds)
{
    public async Task<List<Result>> RunAsync(Setup setup)
    {
        var contestants = LibrariesOf(setup).Select(library => new Contestant(library, setup, servers)).ToList();
        try
        {
            await Task.WhenAll(contestants.Select(static contestant => contestant.StartAsync()));
            foreach (var contestant in contestants) await contestant.MeasureRateAsync(warmupSeconds);
            for (var round = 1; round <= rounds; round++)
            {
                // The order alternates, so that a drift of the machine favours no contestant.
                var inTurn = round % 2 == 1 ? contestants : Enumerable.Reverse(contestants);
                foreach (var contestant in inTurn) await MeasureAsync(contestant, round);
            }

            await Task.WhenAll(contestants.Select(static contestant => contestant.FinishAsync()));
            return [.. contestants.Select(static contestant => contestant.Result)];
        }
        finally
        {
            await Task.WhenAll(contestants.Select(static contestant => contestant.DisposeAsync().AsTask()));
        }
    }

    // Without messages, instances have nothing to share.
    private static IEnumerable<Library> LibrariesOf(Setup setup) =>
        Enum.GetValues<Library>().Where(library => setup != Setup.ThreeInstances || library != Library.BareCommits);

    private async Task MeasureAsync(Contestant contestant, int round)
    {
        var result = contestant.Result;
        var rate = await contestant.MeasureRateAsync(seconds);
        result.Rates.Add(rate);
        result.LatenciesMs.AddRange(await contestant.MeasureLatenciesAsync(seconds));
        await Console.Error.WriteLineAsync($"{result.SetupTitle}, round {round}: {result.Title}: {rate:N0} orders per second");
    }
}
