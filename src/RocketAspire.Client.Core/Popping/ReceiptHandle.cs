using System.Globalization;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Popping;

/// <summary>A pop receipt with the message's place in the log behind it: what a client acknowledges by.</summary>
/// <param name="CommitLogOffset">In bytes; -1 when the handle lacks it.</param>
/// <param name="LiteTopic">
/// The lite topic in which it stands; null: none. Our own part of the text, which Apache's proxies pass over.
/// </param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/common/src/main/java/org/apache/rocketmq/common/consumer/ReceiptHandle.java
/// </remarks>
internal sealed record ReceiptHandle(PopReceipt Receipt, long CommitLogOffset, string? LiteTopic = null)
{
    private const int PartsWithLogOffset = 9;

    /// <summary>
    /// How old a receipt must be before its invisible time changes. Apache's broker loses a message whose old and new receipt
    /// have the same millisecond, and its clock can tick every 16 ms on Windows.
    /// </summary>
    public static readonly TimeSpan LeastAge = TimeSpan.FromMilliseconds(20);

    /// <summary>Unix milliseconds at which another consumer may get the message.</summary>
    public long VisibleAt => Receipt.PopTime + Receipt.InvisibleTime;

    /// <summary>Null when the text is none.</summary>
    /// <param name="liteTopic">
    /// The name that the client sends beside the handle, since a handle of Apache's proxies doesn't contain it.
    /// </param>
    public static ReceiptHandle? Parse(string text, string liteTopic = "")
    {
        if (PopReceipt.Parse(text) is not { QueueOffset: >= 0 } receipt) return null;
        var parts = text.Split(MessageProperties.KeySeparator);
        var lite = parts.Length > PartsWithLogOffset ? parts[PartsWithLogOffset] : liteTopic.Length > 0 ? liteTopic : null;
        if (parts.Length < PartsWithLogOffset) return new(receipt, -1, lite);
        return long.TryParse(parts[PartsWithLogOffset - 1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var offset)
            ? new(receipt, offset, lite)
            : null;
    }

    public bool IsExpired(TimeProvider time) => VisibleAt <= time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The topic in which the message stands: the group's pop retry topic for one that came from there.</summary>
    /// <param name="topic">The topic of the pop. A retry topic has no retry topic of its own.</param>
    public string RealTopic(string topic, string group) =>
        Receipt.Retry == 0 || PopTopics.IsRetry(topic) ? topic : PopTopics.Retry(topic, group, Receipt.Retry == 2);

    public AckMessageRequestHeader ToAcknowledgement(string topic, string group) => new()
    {
        ConsumerGroup = group,
        Topic = RealTopic(topic, group),
        QueueId = Receipt.QueueId,
        ExtraInfo = ToString(),
        Offset = Receipt.QueueOffset,
        LiteTopic = LiteTopic,
    };

    /// <param name="invisibleMs">Milliseconds from now.</param>
    /// <param name="isPutOff">The consumer didn't process the message, so no attempt is counted.</param>
    public ChangeInvisibleTimeRequestHeader ToChange(string topic, string group, long invisibleMs, bool isPutOff) => new()
    {
        ConsumerGroup = group,
        Topic = RealTopic(topic, group),
        QueueId = Receipt.QueueId,
        ExtraInfo = ToString(),
        Offset = Receipt.QueueOffset,
        InvisibleTime = invisibleMs,
        LiteTopic = LiteTopic,
        Suspend = isPutOff,
    };

    /// <summary>The handle after a change of the invisible time: the message has a check point of its own, which begins with it.</summary>
    public ReceiptHandle After(ChangeInvisibleTimeResponseHeader changed) => this with
    {
        Receipt = Receipt with
        {
            StartOffset = Receipt.QueueOffset,
            PopTime = changed.PopTime,
            InvisibleTime = changed.InvisibleTime,
            ReviveQid = changed.ReviveQid,
        },
    };

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Receipt} {CommitLogOffset}{(LiteTopic is null ? "" : " " + LiteTopic)}");
}
