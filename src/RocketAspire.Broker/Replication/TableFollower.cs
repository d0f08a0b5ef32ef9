using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>
/// Keeps a slave's topics, groups and offsets equal to its master's. Our master reports changes at once; Apache's is polled every ten
/// seconds (requests 21, 43, 45 and 201).
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/slave/SlaveSynchronize.java
/// </remarks>
internal sealed class TableFollower(
    IReadOnlyList<IReplicatedTable> tables, MessageStore store, RemotingClient client, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PieceTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // A master whose offsets change all the time is asked no more often than this.
    private static readonly TimeSpan LeastPause = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan ReleaseInterval = TimeSpan.FromMilliseconds(20);

    private readonly Dictionary<string, HeldProgress> _held = tables.OfType<ILoggedTable>()
        .Where(static table => table is ConsumerOffsetTable or DelayOffsetTable)
        .ToDictionary(static table => table.FileName, static table => new HeldProgress(table));

    private readonly Dictionary<string, long> _versions = [];
    private string? _instance;
    private string? _lastFailure;
    private bool _missesOffsets;

    // A new slave has no older progress to keep. Without any, its groups would read all messages again.
    private bool _isNew = store.MaxPhysicalOffset == 0;

    /// <summary>Follows until cancelled; a failure is logged once and tried again.</summary>
    public async Task RunAsync(string masterAddress, bool plain, SlaveCommits commits, CancellationToken cancellationToken)
    {
        // Consumers may have changed this slave's tables while the master was away, so each session begins with whole ones.
        _versions.Clear();
        ForgetHeld();
        while (!cancellationToken.IsCancellationRequested)
        {
            var pause = plain ? PollInterval : LeastPause;
            try
            {
                await (plain ? PollAsync(masterAddress, cancellationToken) : WatchAsync(masterAddress, commits, cancellationToken))
                    .ConfigureAwait(false);
                _lastFailure = null;
            }
            catch (Exception e) when (e is RemotingConnectException or RemotingTimeoutException or RemotingSendException or FormatException)
            {
                pause = RetryDelay;
                if (_lastFailure != e.Message)
                {
                    _lastFailure = e.Message;
                    ReplicationLog.TablesFailed(logger, masterAddress, e.Message);
                }
            }
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task WatchAsync(string masterAddress, SlaveCommits commits, CancellationToken cancellationToken)
    {
        var instance = _instance;
        var asking = AskAsync(masterAddress, commits, cancellationToken);
        // The master answers only when a table changes, and the log catches up meanwhile.
        while (!asking.IsCompleted && _held.Values.Any(static held => !held.IsEmpty))
        {
            await Task.WhenAny(asking, Task.Delay(ReleaseInterval, time, cancellationToken)).ConfigureAwait(false);
            if (cancellationToken.IsCancellationRequested) break;
            ReleaseHeld(store.MaxPhysicalOffset);
        }

        var (updates, logEnd) = await asking.ConfigureAwait(false);
        if (_instance != instance) ForgetHeld();
        var ownLogEnd = store.MaxPhysicalOffset;
        ReleaseHeld(ownLogEnd);
        foreach (var update in updates) Take(update, ownLogEnd < logEnd ? logEnd : null);
        _isNew = false;
    }

    private void ForgetHeld()
    {
        foreach (var held in _held.Values) held.Clear();
    }

    private void ReleaseHeld(long logEnd)
    {
        foreach (var held in _held.Values) held.Release(logEnd);
    }

    private async Task<(List<Update> Updates, long LogEnd)> AskAsync(
        string masterAddress, SlaveCommits commits, CancellationToken cancellationToken)
    {
        var fields = new ExtFields { { "instance", _instance } };
        foreach (var (name, version) in _versions) fields.Add(name, version);
        var (body, forget) = commits.Offer(fields);
        var request = RemotingCommand.CreateRequest(RequestCode.ReplicationMetadataPush, fields, body);
        var answer = await client
            .InvokeAsync(masterAddress, request, TableWatchProcessor.HoldFor + RequestTimeout, cancellationToken)
            .ConfigureAwait(false);
        Require(answer);
        forget();
        if (answer.ExtFields["instance"] != _instance)
        {
            _instance = answer.ExtFields["instance"];
            _versions.Clear();
        }
        var isWithheld = answer.ExtFields.GetBoolean(TableWatchProcessor.OffsetsWithheld, false);
        if (isWithheld && !_missesOffsets) ReleaseLog.OffsetsNotCopied(logger, masterAddress);
        _missesOffsets = isWithheld;
        var bundle = answer.ExtFields["transfer"] is null
            ? answer.Body
            : await FetchRestAsync(masterAddress, answer, cancellationToken).ConfigureAwait(false);
        var updates = TableBundle.Decode(bundle).Select(Read).OfType<Update>().ToList();
        return (updates, HandshakeRequest.ParseLong(answer.ExtFields, TableWatchProcessor.LogEnd));
    }

    private async Task<ReadOnlyMemory<byte>> FetchRestAsync(
        string masterAddress, RemotingCommand first, CancellationToken cancellationToken)
    {
        var pieces = new TablePieces(HandshakeRequest.ParseLong(first.ExtFields, "length"));
        pieces.Add(0, first.Body.Span);
        while (!pieces.IsComplete)
        {
            var fields = new ExtFields { { "instance", _instance }, { "transfer", first.ExtFields["transfer"] }, { "from", pieces.Next } };
            var request = RemotingCommand.CreateRequest(RequestCode.ReplicationMetadataPush, fields);
            var answer = await client.InvokeAsync(masterAddress, request, PieceTimeout, cancellationToken).ConfigureAwait(false);
            Require(answer);
            pieces.Add(pieces.Next, answer.Body.Span);
        }
        return pieces.Join();
    }

    /// <summary>Null for a table that this slave doesn't have.</summary>
    private Update? Read(TableCopy copy)
    {
        var delta = copy.Name == TableBundle.Changes ? TableDeltaCodec.Decode(copy.Content.Span) : null;
        var name = delta?.Table ?? copy.Name;
        return tables.FirstOrDefault(table => table.FileName == name) is { } found ? new(found, copy, delta) : null;
    }

    /// <param name="missingLogEnd">The end of the master's log; null when this log has reached it.</param>
    private void Take(Update update, long? missingLogEnd)
    {
        var (table, copy, delta) = update;
        var isFirstOfNewSlave = _isNew && table is ConsumerOffsetTable;
        if (missingLogEnd is { } logEnd && !isFirstOfNewSlave && _held.TryGetValue(table.FileName, out var held))
        {
            if (delta is null) held.AddWholeTable(copy.Content.Span, logEnd);
            else held.Add(delta.Entries, logEnd);
        }
        else if (delta is null)
        {
            table.ReplaceFromJson(copy.Content.Span);
        }
        else
        {
            (table as ILoggedTable)?.Apply(delta);
        }

        _versions[table.FileName] = copy.Version;
    }

    private async Task PollAsync(string masterAddress, CancellationToken cancellationToken)
    {
        foreach (var table in tables)
        {
            if (PollCode(table.FileName) is not { } code)
            {
                continue;
            }
            var answer = await client
                .InvokeAsync(masterAddress, RemotingCommand.CreateRequest(code), RequestTimeout, cancellationToken)
                .ConfigureAwait(false);
            Require(answer);
            if (!answer.Body.Span.SequenceEqual(table.ToJson())) table.ReplaceFromJson(answer.Body.Span);
        }
    }

    private static int? PollCode(string fileName) => fileName switch
    {
        "topics.json" => RequestCode.GetAllTopicConfig,
        "consumerOffset.json" => RequestCode.GetAllConsumerOffset,
        "delayOffset.json" => RequestCode.GetAllDelayOffset,
        "subscriptionGroup.json" => RequestCode.GetAllSubscriptiongroupConfig,
        _ => null,
    };

    private static void Require(RemotingCommand answer)
    {
        if (answer.Code != ResponseCode.Success) throw new FormatException($"answered with code {answer.Code}: {answer.Remark}");
    }

    /// <param name="Delta">Null when the copy has the whole table.</param>
    private sealed record Update(IReplicatedTable Table, TableCopy Copy, TableDelta? Delta);
}
