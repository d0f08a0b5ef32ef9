namespace RocketAspire.Client.Admin;

/// <summary>Runs requests for which RocketMQ has no form that covers a whole table.</summary>
internal static class FewAtATime
{
    /// <summary>More requests would wait in the broker's queue, where their timeouts already run.</summary>
    private const int Limit = 8;

    /// <summary>
    /// Returns the answers in the order of the items. The first failure ends the work, so a silent node costs one timeout.
    /// </summary>
    public static async Task<TAnswer[]> SelectAsync<TItem, TAnswer>(
        IEnumerable<TItem> items, Func<TItem, Task<TAnswer>> ask, CancellationToken cancellationToken)
    {
        var all = items.ToList();
        var answers = new TAnswer[all.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = Limit, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, all.Count, options, async (i, _) => answers[i] = await ask(all[i]).ConfigureAwait(false))
            .ConfigureAwait(false);
        return answers;
    }
}
