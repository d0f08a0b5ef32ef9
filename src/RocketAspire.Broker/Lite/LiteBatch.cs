using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Lite;

/// <summary>Collects the messages of one pop from several lite topics.</summary>
internal sealed class LiteBatch(int maxMessages, int maxBytes, long popTime)
{
    private readonly List<MessageRecord> _records = [];
    private readonly List<(string LiteTopic, string? Offset, int Count)> _counts = [];
    private readonly HashSet<string> _liteTopics = new(StringComparer.Ordinal);

    /// <summary>Unix milliseconds.</summary>
    public long PopTime => popTime;

    public int Count => _records.Count;

    public int Bytes { get; private set; }

    public IReadOnlyCollection<string> Names => _liteTopics;

    public bool IsFull => !HasRoomAfter(0, 0);

    public bool HasRoomAfter(int messages, int bytes) =>
        Count + messages < maxMessages && (Count + messages == 0 || Bytes + bytes < maxBytes);

    public bool Has(string liteTopic) => _liteTopics.Contains(liteTopic);

    /// <param name="record">The message with its place in the lite topic.</param>
    /// <param name="count">How often it was handed out before.</param>
    public void Add(string liteTopic, MessageRecord record, int count)
    {
        _liteTopics.Add(liteTopic);
        _records.Add(record);
        _counts.Add((liteTopic, MessageProperties.Get(record.Properties.Span, MessageProperties.InnerMultiQueueOffset), count));
        Bytes += MessageRecordCodec.Measure(record);
    }

    public byte[] ToBody() => MessageRecordCodec.EncodeAll(_records);

    public PopLiteMessageResponseHeader ToHeader(PopLiteMessageRequestHeader request) => new()
    {
        PopTime = popTime,
        InvisibleTime = request.InvisibleTime,
        ReviveQid = PopReceipt.OrderReviveQid,
        OrderCountInfo = LiteCounts.Write(_counts),
    };
}
