using System.Threading.Tasks.Sources;
using RocketAspire.Protocol.Messages;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Writing;

/// <summary>What a message must have reached before its sender is answered.</summary>
internal enum SendSafety
{
    /// <summary>The log: one-way sends.</summary>
    Appended,

    /// <summary>A majority in a Raft group, where a message doesn't exist without one; otherwise the log. For WAIT=false.</summary>
    Committed,

    /// <summary>Disk and replicas as the settings promise.</summary>
    Stored,
}

/// <summary>
/// A send whose write is combined with others. It completes with the response code when it is as durable as its sender asked.
/// </summary>
internal sealed class CombinedSend : PendingAppend, IValueTaskSource<int>
{
    // The thread that completes it also answers: the answers of one write leave together.
    private ManualResetValueTaskSourceCore<int> _stored;

    public CombinedSend(MessageRecord message, SendSafety safety)
        : base(message) => Safety = safety;

    public CombinedSend(IReadOnlyList<MessageRecord> batch, SendSafety safety)
        : base(batch) => Safety = safety;

    public SendSafety Safety { get; }

    /// <summary>A lite topic has the order of the log, whichever queues hold its messages. Each one of a batch may belong to one.</summary>
    public bool KeepsPlace => Count > 1 || !MessageProperties.Find(First.Properties.Span, "__LITE_TOPIC"u8).IsEmpty;

    public bool IsCompleted => _stored.GetStatus(_stored.Version) != ValueTaskSourceStatus.Pending;

    public ValueTask<int> Stored => new(this, _stored.Version);

    public void Complete(int code) => _stored.SetResult(code);

    public void Fail(Exception cause) => _stored.SetException(cause);

    int IValueTaskSource<int>.GetResult(short token) => _stored.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _stored.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _stored.OnCompleted(continuation, state, token, flags);
}

/// <summary>
/// Messages of one connection that arrived together: written by one call, waited for once, and answered together.
/// </summary>
/// <remarks>A system call costs more than copying a message. A message that arrives alone is written at once.</remarks>
internal sealed class CombinedSends(RemotingConnection connection, MessageWriter writer) : IGatheredWork
{
    private readonly List<CombinedSend> _sends = new(32);

    public ValueTask<int> StoreAsync(CombinedSend send)
    {
        _sends.Add(send);
        return send.Stored;
    }

    public void Finish()
    {
        try
        {
            writer.AppendCombined(_sends.Exists(static send => send.KeepsPlace) ? _sends : ByQueue());
            // Sends that wait for the same level are all done when the last one in the log is.
            var first = WaitsFor(_sends[0]);
            if (_sends.TrueForAll(send => WaitsFor(send) == first)) Answer(_sends);
            else foreach (var alike in _sends.GroupBy(WaitsFor)) Answer([.. alike]);
        }
        catch (Exception e)
        {
            Fail(_sends, e);
        }
    }

    /// <summary>
    /// Puts the messages of a queue side by side, in their order, so that a consumer reads them with one call. Producers spread consecutive
    /// messages over all queues.
    /// </summary>
    private CombinedSend[] ByQueue()
    {
        // Sorted by insertion, which keeps the order of equal ones and is quick for so few.
        var sorted = new CombinedSend[_sends.Count];
        for (var i = 0; i < sorted.Length; i++)
        {
            var at = i;
            for (; at > 0 && sorted[at - 1].First.QueueId > _sends[i].First.QueueId; at--) sorted[at] = sorted[at - 1];
            sorted[at] = _sends[i];
        }

        return sorted;
    }

    /// <summary>A failed one waits for nothing.</summary>
    private static SendSafety WaitsFor(CombinedSend send) => send.Result.IsOk ? send.Safety : SendSafety.Appended;

    private void Answer(List<CombinedSend> sends)
    {
        var last = sends.MaxBy(static send => send.Result.EndOffset)!;
        var stored = writer.WaitAsync(last.Result, last.First.Topic, WaitsFor(last), sends.Count, connection.ConnectionClosed);
        if (stored.IsCompletedSuccessfully) Complete(sends, stored.Result);
        else _ = AnswerLaterAsync(sends, stored);
    }

    private async Task AnswerLaterAsync(List<CombinedSend> sends, ValueTask<int> stored)
    {
        try
        {
            var code = await stored.ConfigureAwait(false);
            connection.AnswerTogether(() => Complete(sends, code));
        }
        catch (Exception e)
        {
            connection.AnswerTogether(() => Fail(sends, e));
        }
    }

    private static void Complete(List<CombinedSend> sends, int code)
    {
        foreach (var send in sends) send.Complete(code);
    }

    private static void Fail(List<CombinedSend> sends, Exception cause)
    {
        foreach (var send in sends.Where(static send => !send.IsCompleted)) send.Fail(cause);
    }
}
