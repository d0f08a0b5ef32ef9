using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>One call of <see cref="DeadLetterOps.ResendAsync"/>: what it has sent, and how far the tools' offsets may move.</summary>
internal sealed class DeadLetterRun
{
    /// <summary>So many requests for a popping group wait for one confirmation.</summary>
    private const int MostOpen = 1000;

    private const int MostUnmarked = 32;

    private readonly OperationContext _call;
    private readonly string _group;
    private readonly PopRevival _revival;
    private readonly ResentCopies _copies;
    private readonly DeadLetterSends _sends;
    private readonly List<StoredMessage> _unreported = [];

    // By queue, the offset behind the last letter that was looked at, and the offsets that are stored.
    private readonly Dictionary<(string Master, int Id), long> _passed;
    private Dictionary<(string Master, int Id), long> _marked;

    // The letters that are under way, have failed, were left out, or whose copy may get lost. A later call must find them again.
    private readonly Dictionary<(string Master, int Id), SortedSet<long>> _unfinished;
    private int _resent;
    private int _leftOut;

    /// <param name="inbox">Null: the copies go to the original topics.</param>
    public DeadLetterRun(OperationContext call, string group, GroupInbox? inbox, List<DeadLetterOps.LetterQueue> queues)
    {
        (_call, _group) = (call, group);
        _revival = new(call, group);
        _copies = new(call, queues.Sum(static one => one.End - one.Next));
        _sends = new(call, inbox, _revival, _copies.Routes);
        _passed = queues.ToDictionary(static one => (one.Master, one.Id), static one => one.Next);
        _marked = _passed.ToDictionary();
        _unfinished = _passed.Keys.ToDictionary(static queue => queue, static _ => new SortedSet<long>());
    }

    public required Func<Task>? BeforeEach { get; init; }

    public required Action<StoredMessage, bool>? AfterEach { get; init; }

    public required Func<StoredMessage, bool?>? WasResent { get; init; }

    public async Task<(int Resent, int LeftOut)> RunAsync(IAsyncEnumerable<ExportedRecord> oldestFirst)
    {
        var isUnconfirmed = false;
        try
        {
            await foreach (var records in oldestFirst.Chunk(DeadLetterSends.MostAtOnce).ConfigureAwait(false))
            {
                var letters = Array.ConvertAll(records, static one => new StoredMessage(one.Record));
                var copied = await _copies.WithCopiesAsync([.. letters.Where(letter => IsResent(letter) == false)]).ConfigureAwait(false);
                foreach (var (record, letter) in records.Zip(letters))
                    await PassAsync(record.Broker, letter, copied.Contains(letter)).ConfigureAwait(false);
            }

            while (!_sends.IsEmpty) await FinishOldestAsync().ConfigureAwait(false);
        }
        catch (OperationException e) when (e.Refusal == Refusals.NotRevived)
        {
            // Unconfirmed letters stay unmarked, so that the next call repeats them.
            isUnconfirmed = true;
            throw;
        }
        finally
        {
            // The caller gets the first failure. The letters of further ones stay unfinished too.
            while (!_sends.IsEmpty) await FinishOldestAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!isUnconfirmed) await MarkAsync().ConfigureAwait(false);
        }

        if (_leftOut > 0 && _resent > 0 && await _copies.IsBlindAsync().ConfigureAwait(false))
            _call.Note("the brokers' index can't be searched, so the next resend repeats the letters behind one that is left out");
        return (_resent, _leftOut);
    }

    private long DoneIn((string Master, int Id) queue) => _unfinished[queue].Count > 0 ? _unfinished[queue].Min : _passed[queue];

    private bool? IsResent(StoredMessage letter) => WasResent is null ? false : WasResent(letter);

    private async Task PassAsync(string master, StoredMessage letter, bool hasCopy)
    {
        if (BeforeEach is not null) await BeforeEach().ConfigureAwait(false);
        // A send may have failed during that wait.
        while (_sends.IsDue) await FinishOldestAsync().ConfigureAwait(false);
        var queue = (master, letter.Record.QueueId);
        var offset = letter.Record.QueueOffset;
        var isResent = IsResent(letter);
        _unfinished[queue].Add(offset);
        _passed[queue] = offset + 1;
        if (isResent == false && !hasCopy)
        {
            await _sends.AddAsync(master, letter).ConfigureAwait(false);
        }
        else
        {
            AfterEach?.Invoke(letter, false);
            var isFinished = isResent is not null && !await _copies.MayBeUnconfirmedAsync().ConfigureAwait(false);
            if (isFinished) _unfinished[queue].Remove(offset);
        }

        await MarkWhenDueAsync().ConfigureAwait(false);
    }

    private async Task MarkWhenDueAsync()
    {
        // After a kill, only the index shows the copies that the offset doesn't cover.
        var isBlind = await _copies.IsBlindAsync().ConfigureAwait(false);
        while (isBlind ? !_sends.IsEmpty : _sends.IsDue) await FinishOldestAsync().ConfigureAwait(false);
        var unmarked = _marked.Sum(one => DoneIn(one.Key) - one.Value);
        var isDue = unmarked >= (isBlind ? 1 : MostUnmarked);
        if (_revival.OpenCount >= MostOpen || (_revival.OpenCount == 0 && isDue)) await MarkAsync().ConfigureAwait(false);
    }

    private async Task FinishOldestAsync()
    {
        var (master, letter, _, ended) = _sends.Take();
        if (await ended.ConfigureAwait(false) is { } refusal)
        {
            _leftOut++;
            DeadLetterOps.NoteLeftOut(_call, letter, refusal);
            return;
        }

        _resent++;
        _unfinished[(master, letter.Record.QueueId)].Remove(letter.Record.QueueOffset);
        _unreported.Add(letter);
        if (_revival.OpenCount == 0) ReportSent();
    }

    /// <summary>A group that pops has a letter only when its broker has confirmed the request.</summary>
    private void ReportSent()
    {
        _unreported.ForEach(letter => AfterEach?.Invoke(letter, true));
        _unreported.Clear();
    }

    private async Task MarkAsync()
    {
        await _revival.ConfirmAsync().ConfigureAwait(false);
        ReportSent();
        var topic = TopicNames.Dlq(_group);
        var done = _passed.Keys.ToDictionary(static queue => queue, DoneIn);
        // A master that fails must not keep the others from their marks.
        await Task.WhenAll(done.Except(_marked).Select(one => _call.Admin.Groups
            .SetOffsetAsync(one.Key.Master, topic, one.Key.Id, GroupNames.Tools, one.Value, _call.Token))).ConfigureAwait(false);
        _marked = done;
    }
}
