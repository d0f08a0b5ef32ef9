using RocketAspire.Remoting;

namespace RocketAspire.Operations;

/// <summary>
/// Counts the dead letters of a group that no program has resent, for a display that asks again and again. The console resends single
/// letters, which only a search for their copies shows, so each call searches for the next few.
/// </summary>
/// <param name="beginsThoroughly">The first search in a queue doesn't end early, for a user who waits for the figure.</param>
internal sealed class DeadLetterCount(string group, bool beginsThoroughly = false)
{
    /// <summary>A call ends its search in a queue at this number of letters without a copy.</summary>
    private const int MostMisses = 8;

    private const int MostSearches = 200;

    /// <summary>A queue has two bounds, a mark and its letters, and a letter's copy may be in four topics.</summary>
    private const int RequestsPerStep = 4;

    private readonly Dictionary<(string Master, int Id), Searched> _queues = [];
    private readonly SemaphoreSlim _gate = new(1, 1);

    /// <summary>An estimate of what the last call has cost.</summary>
    public int RequestsPerMaster { get; private set; }

    /// <summary>Whether the last count may be too high, because the searches haven't come to the end of a queue yet.</summary>
    public bool IsUpperBound { get; private set; }

    public async Task<long> ReadAsync(OperationContext call)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_gate, call.Token).ConfigureAwait(false);
        var count = 0L;
        var isUpperBound = false;
        RequestsPerMaster = 0;
        foreach (var queue in await DeadLetterOps.QueuesAsync(call, group).ConfigureAwait(false))
        {
            RequestsPerMaster += RequestsPerStep;
            var key = (queue.Master, queue.Id);
            // A queue that has become shorter was created again.
            if (!_queues.TryGetValue(key, out var searched) || queue.End < searched.End) _queues[key] = searched = new();
            searched.End = queue.End;
            searched.Resent.RemoveWhere(offset => offset < queue.Next);
            await SearchAsync(call, queue, searched).ConfigureAwait(false);
            count += queue.End - queue.Next - searched.Resent.Count;
            searched.HasReachedEnd |= searched.Next >= queue.End;
            isUpperBound |= !searched.HasReachedEnd;
        }

        IsUpperBound = isUpperBound;
        return count;
    }

    private async Task SearchAsync(OperationContext call, DeadLetterOps.LetterQueue queue, Searched searched)
    {
        var mostMisses = beginsThoroughly && searched.Next == 0 ? MostSearches : MostMisses;
        if (searched.Next < queue.Next || searched.Next >= queue.End) searched.Next = queue.Next;
        while (searched.Resent.Contains(searched.Next)) searched.Next++;
        if (searched.Next >= queue.End) return;

        var copies = new ResentCopies(call);
        var misses = 0;
        var letters = DeadLetterOps.ReadAsync(call, group, queue with { Next = searched.Next }).Take(MostSearches);
        await foreach (var letter in letters.ConfigureAwait(false))
        {
            RequestsPerMaster += RequestsPerStep;
            var offset = letter.Record.QueueOffset;
            searched.Next = offset + 1;
            if (searched.Resent.Contains(offset) || await copies.HasAsync(letter).ConfigureAwait(false)) searched.Resent.Add(offset);
            else misses++;
            if (misses == mostMisses) return;
        }
    }

    private sealed class Searched
    {
        public HashSet<long> Resent { get; } = [];

        public long Next { get; set; }

        public long End { get; set; }

        public bool HasReachedEnd { get; set; }
    }
}
