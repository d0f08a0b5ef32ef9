using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

public enum ResentState
{
    Sending,
    Sent,

    /// <summary>The broker didn't answer and may have stored the message.</summary>
    Uncertain,
}

/// <summary>
/// Remembers which messages this console has resent, so that a second click, another tab or a reloaded page doesn't resend them.
/// It holds the last 100,000 messages until the console stops.
/// </summary>
public sealed class ResentMessages(TimeProvider time)
{
    private const int MaxRemembered = 100_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (ResentState State, DateTimeOffset At)> _messages = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = [];

    /// <summary>
    /// The message's offset in the broker's log and its store time. The offset alone repeats after a restart with an empty store.
    /// </summary>
    public static string KeyOf(MessageRecord record) =>
        string.Create(CultureInfo.InvariantCulture, $"{MessageId.Create(record.StoreHost, record.PhysicalOffset)}@{record.StoreTimestamp}");

    public (ResentState State, DateTimeOffset At)? Find(string key)
    {
        lock (_gate) return _messages.TryGetValue(key, out var found) ? found : null;
    }

    /// <summary>
    /// Reserves a message for sending. Returns false while the console is sending it, and after that unless <paramref name="again"/>.
    /// </summary>
    /// <param name="again">Also reserves a message that was sent before.</param>
    public bool TryReserve(string key, bool again)
    {
        lock (_gate)
        {
            if (_messages.TryGetValue(key, out var found) && (found.State == ResentState.Sending || !again)) return false;
            if (_messages.TryAdd(key, default)) _order.Enqueue(key);
            _messages[key] = (ResentState.Sending, time.GetUtcNow());
            while (_order.Count > MaxRemembered && _order.TryDequeue(out var oldest)) _messages.Remove(oldest);
            return true;
        }
    }

    public void SetSent(string key) => Set(key, ResentState.Sent);

    /// <summary>Whether any program has resent the message. It marks a dead letter that only the brokers know as resent.</summary>
    internal async Task<bool> HasAsync(OperationContext call, MessageRecord record)
    {
        var key = KeyOf(record);
        if (Find(key) is not null) return true;
        if (!await DeadLetterOps.WasResentAsync(call, new(record)).ConfigureAwait(false)) return false;
        if (TryReserve(key, again: false)) SetSent(key);
        return true;
    }

    /// <summary>Sends a message if it can reserve it, and remembers the outcome.</summary>
    /// <returns>The result of <paramref name="send"/>; null without a reservation.</returns>
    internal async Task<string?> OnceAsync(string key, bool again, Func<Task<string>> send)
    {
        var former = Find(key);
        if (!TryReserve(key, again)) return null;
        try
        {
            var result = await send().ConfigureAwait(false);
            SetSent(key);
            return result;
        }
        catch (Exception e) when (e is RocketMQException { MayBeStored: true } or RemotingTimeoutException)
        {
            Set(key, ResentState.Uncertain);
            throw;
        }
        catch
        {
            if (former is { State: var state }) Set(key, state);
            else Release(key);
            throw;
        }
    }

    private void Release(string key)
    {
        // The key stays in _order; removing it a second time has no effect.
        lock (_gate) _messages.Remove(key);
    }

    private void Set(string key, ResentState state)
    {
        lock (_gate) _messages[key] = (state, time.GetUtcNow());
    }
}
