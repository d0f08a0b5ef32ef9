using System.Text;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <param name="limitsTotal">False: each queue may give <paramref name="maxBytes"/>.</param>
internal sealed class PopBatch(int maxMessages, int maxBytes, long popTime, int reviveQid, bool limitsTotal)
{
    private readonly List<ReadOnlyMemory<byte>> _bodies = [];
    private readonly StringBuilder _startOffsets = new();
    private readonly StringBuilder _msgOffsets = new();
    private readonly StringBuilder _orderCounts = new();

    /// <summary>Unix milliseconds.</summary>
    public long PopTime { get; private set; } = popTime;

    public int ReviveQid => reviveQid;

    public int Count { get; private set; }

    public int Bytes { get; private set; }

    /// <summary>The part of them that came from a retry topic.</summary>
    public (int Messages, int Bytes) Retried { get; private set; }

    public int RoomForMessages => maxMessages - Count;

    public int RoomForBytes => limitsTotal ? Math.Max(1, maxBytes - Bytes) : maxBytes;

    public bool IsFull => Count >= maxMessages || (limitsTotal && Count > 0 && Bytes >= maxBytes);

    /// <summary>Messages left in the queues that were looked at.</summary>
    public long Rest { get; set; }

    /// <summary>Sum of the ends of the queues that were looked at, as they were then.</summary>
    public long SeenEnds { get; set; }

    /// <summary>The last check point that it wrote down; null when it wrote none.</summary>
    public AppendResult? Written { get; set; }

    /// <summary>
    /// The invisible time begins when the first message is found. A clock that has jumped since the pop's arrival would otherwise end it
    /// before the consumer has the message.
    /// </summary>
    public void Begin(long now)
    {
        if (Count == 0) PopTime = now;
    }

    /// <param name="counts">How often messages were handed out before, by their places.</param>
    public void AddOrderCounts(string topic, int queueId, IReadOnlyDictionary<long, int> counts, int messages)
    {
        foreach (var (offset, count) in counts) PopInfo.AddOrderCount(_orderCounts, topic, queueId, offset, count);
        var least = counts.Count == messages ? counts.Values.Min() : 0;
        PopInfo.AddQueueOrderCount(_orderCounts, topic, queueId, least);
    }

    public void Add(string topic, int queueId, long startOffset, long[] offsets, ReadOnlyMemory<byte> body)
    {
        PopInfo.AddStartOffset(_startOffsets, topic, queueId, startOffset);
        PopInfo.AddMsgOffsets(_msgOffsets, topic, queueId, offsets);
        _bodies.Add(body);
        Bytes += body.Length;
        Count += offsets.Length;
        if (Protocol.Messages.PopTopics.IsRetry(topic)) Retried = (Retried.Messages + offsets.Length, Retried.Bytes + body.Length);
    }

    public ReadOnlyMemory<byte> ToBody()
    {
        if (_bodies.Count <= 1) return _bodies.Count == 0 ? default : _bodies[0];
        var body = new byte[Bytes];
        var at = 0;
        foreach (var part in _bodies)
        {
            part.CopyTo(body.AsMemory(at));
            at += part.Length;
        }

        return body;
    }

    public PopMessageResponseHeader ToHeader(PopMessageRequestHeader request) => new()
    {
        PopTime = PopTime,
        InvisibleTime = request.InvisibleTime,
        ReviveQid = reviveQid,
        RestNum = Rest,
        StartOffsetInfo = _startOffsets.ToString(),
        MsgOffsetInfo = _msgOffsets.ToString(),
        OrderCountInfo = request.Order ? _orderCounts.ToString() : null,
    };
}
