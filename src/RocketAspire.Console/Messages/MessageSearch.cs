using RocketAspire.Client;
using RocketAspire.Client.Admin;

namespace RocketAspire.Console.Messages;

public sealed class MessageSearch : IDisposable
{
    /// <summary>The search stops at this number of rows to limit memory; an export contains all messages.</summary>
    public const int MaxRows = 5000;

    private readonly Lock _gate = new();
    private readonly List<MessageRow> _rows = [];
    private volatile bool _isCut;

    public BackgroundWork Work { get; } = new();

    public int Count
    {
        get
        {
            lock (_gate) return _rows.Count;
        }
    }

    /// <summary>A broker has returned only a part of its matches.</summary>
    public void NoteCut() => _isCut = true;

    internal Limited<MessageRow> Page(int page, int size)
    {
        lock (_gate) return new([.. _rows.Skip(page * size).Take(size)], _isCut);
    }

    /// <summary>Reads until the end, a cancellation or <see cref="MaxRows"/>.</summary>
    /// <param name="find">Reads the messages; receives the callback for progress and the token that cancels it.</param>
    public Task RunAsync(
        Func<Action<Client.ScanProgress>, CancellationToken, IAsyncEnumerable<MessageRecord>> find,
        Func<Exception, string?> describe
    ) =>
        Work.RunAsync(
            async stop =>
            {
                await foreach (var record in find(progress => Work.Advance(progress.Done, progress.Total), stop).ConfigureAwait(false))
                {
                    lock (_gate)
                    {
                        if (_rows.Count >= MaxRows)
                        {
                            NoteCut();
                            return;
                        }

                        _rows.Add(new MessageRow(record));
                    }

                    Work.AddSucceeded();
                }
            }, describe);

    public void Dispose() => Work.Dispose();
}
