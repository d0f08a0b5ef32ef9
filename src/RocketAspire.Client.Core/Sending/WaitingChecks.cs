using System.Threading.Channels;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Client.Sending;

/// <summary>A broker's check of a transaction, which must be answered on its connection. Brokers before 5.0 send no name.</summary>
internal sealed record WaitingCheck(
    string Address, string? BrokerName, CheckTransactionStateRequestHeader Header, RocketMQReceivedMessage Half);

/// <summary>The checks that wait for the checker, each transaction once.</summary>
/// <remarks>
/// A broker asks about all open transactions at once, and gives each up after a number of checks, answered or not. So a fixed number would
/// lose some. A later check replaces the waiting one, because Apache's broker has moved the message meanwhile.
/// </remarks>
internal sealed class WaitingChecks
{
    public const int MostMebibytes = 64;

    /// <summary>So many checks wait whatever their size, or a few large messages would fill the queue.</summary>
    public const int LeastChecks = 2000;

    // An estimate for the properties and the header.
    private const int BytesBesideBody = 2048;

    private readonly Lock _gate = new();
    private readonly Channel<Key> _turns = Channel.CreateUnbounded<Key>();
    private readonly Dictionary<Key, WaitingCheck> _latest = [];
    private long _bytes;

    /// <summary>False: the queue is full.</summary>
    public bool TryAdd(WaitingCheck check)
    {
        var key = new Key(check.Address, check.Half.MessageId, check.Half.BornAt);
        lock (_gate)
        {
            var isRepeated = _latest.TryGetValue(key, out var earlier);
            var isFull = _latest.Count >= LeastChecks && _bytes >= MostMebibytes * 1024L * 1024;
            if (isFull && !isRepeated) return false;
            _bytes += BytesOf(check) - (earlier is null ? 0 : BytesOf(earlier));
            _latest[key] = check;
            return isRepeated || _turns.Writer.TryWrite(key);
        }
    }

    public async ValueTask<WaitingCheck> TakeAsync(CancellationToken cancellationToken)
    {
        var key = await _turns.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            _latest.Remove(key, out var check);
            _bytes -= BytesOf(check!);
            return check!;
        }
    }

    private static int BytesOf(WaitingCheck check) => check.Half.Record.Body.Length + BytesBesideBody;

    /// <summary>An application may use an id twice.</summary>
    private sealed record Key(string Address, string MessageId, DateTimeOffset BornAt);
}
