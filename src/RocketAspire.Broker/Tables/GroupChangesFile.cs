using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Makes a change of a large table of groups durable without writing the table. The file holds the entries that changed since the table's
/// own file was written, which follows within a second: <c>{"after":counter,"changes":delta}</c>.
/// </summary>
/// <remarks>
/// The changes apply only to a table whose version lies from <c>after</c> up to their own, so a file that a kill has left behind never
/// undoes what a later write, or another program, has put into the table's file.
/// </remarks>
internal sealed class GroupChangesFile(
    SubscriptionGroupTable table, TableFile whole, string directory, IStorageDevice device, ILogger logger) : ITableCommit
{
    public const string FileName = "subscriptionGroup.changes";

    private readonly StateFile _file = new(Path.Combine(directory, FileName), device) { IsMirrored = true };
    private readonly SemaphoreSlim _writing = new(1);

    // While _writing is held: the version that the table's file has at least, and the last change that is in either file.
    private long _savedCounter;
    private long _durableChange;

    /// <summary>After the table's own file was read.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        _savedCounter = table.Version.Counter;
        table.NoteUnsaved();
        var read = await _file.ReadAsync(StateFile.Text(Decode), cancellationToken).ConfigureAwait(false);
        if (read.Damaged.Count > 0) Log.CopyUsed(logger, read.Source ?? $"config/{table.FileName}", read.Damage);
        if (read.Value is { } left && left.After <= _savedCounter && _savedCounter < left.Delta.Version?.Counter) table.Apply(left.Delta);
        await FinishAsync().ConfigureAwait(false);
    }

    public Refusal? Begin(out long ticket) => whole.Begin(out ticket);

    public async ValueTask<Refusal?> CommitAsync(long ticket)
    {
        await SaveAsync(mayWriteChanges: true).ConfigureAwait(false);
        return null;
    }

    /// <summary>Writes the table's own file. A failure is only logged: the next change or the end tries again.</summary>
    public async Task<bool> TrySaveWholeAsync()
    {
        try
        {
            await SaveAsync(mayWriteChanges: false).ConfigureAwait(false);
            return true;
        }
        catch (IOException e)
        {
            Log.TableNotSaved(logger, table.FileName, e.Message);
            return false;
        }
    }

    /// <summary>Leaves the table's own file complete and alone. Only while no client can change the table.</summary>
    public async Task FinishAsync()
    {
        if (!await TrySaveWholeAsync().ConfigureAwait(false)) return;
        try
        {
            var path = Path.Combine(directory, FileName);
            foreach (var copy in ((string[])[path, path + ".bak", path + ".tmp"]).Where(device.FileExists)) device.DeleteFile(copy);
        }
        catch (IOException e)
        {
            Log.TableNotSaved(logger, FileName, e.Message);
        }
    }

    private static Content Decode(byte[] content)
    {
        var json = FastJson.Parse(content);
        return new(json["after"].AsInt64(), TableDeltaCodec.Decode(json["changes"].RawBytes));
    }

    private async Task SaveAsync(bool mayWriteChanges)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_writing).ConfigureAwait(false);
        // Writing k changes k times and then the table of n entries costs least when k is about the root of 2n.
        var entries = ((IPacedTable)table).Count;
        var most = mayWriteChanges && entries >= TablePacer.LeastPacedEntries ? (int)Math.Sqrt(2.0 * entries) : 0;
        var (change, version, delta) = table.Unsaved(most);
        if (mayWriteChanges && change == _durableChange) return;
        if (delta is { Entries.Count: > 0 })
        {
            await _file.WriteAsync(Encode(delta)).ConfigureAwait(false);
        }
        else if (delta is null)
        {
            await whole.WriteNowAsync().ConfigureAwait(false);
            table.Saved(change);
            _savedCounter = version.Counter;
        }

        _durableChange = change;
    }

    private byte[] Encode(TableDelta delta)
    {
        var json = FastJsonWriter.StartBody();
        json.Property("after", _savedCounter);
        json.Key("changes");
        json.Raw(TableDeltaCodec.Encode(delta));
        return json.EndBody();
    }

    private sealed record Content(long After, TableDelta Delta);
}
