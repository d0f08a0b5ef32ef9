using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Sending;

/// <summary>
/// What a broker adds to each message that it stores: its cluster, its region, whether traces are wanted, and an id where there is none.
/// A Java consumer of 5.x writes no trace of a message without a region.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/processor/AbstractSendMessageProcessor.java
/// </remarks>
internal sealed class BrokerMarks(BrokerAddress address, LiveOptions liveOptions, TimeProvider time)
{
    private readonly UniqueIds _ids = new(address.Host.Address, time);
    private readonly ReleaseRules _rules = liveOptions.Current.Rules;

    // Both change at run time, and seldom.
    private Marks _marks = new("", false, []);

    private sealed record Marks(string RegionId, bool TraceOn, byte[] Encoded);

    /// <summary>
    /// Returns the properties with this broker's marks. A message that a consumer resends has another broker's marks, which are replaced.
    /// It may also have its pop receipt, which must go because it would be taken for the copy's own.
    /// </summary>
    /// <remarks>WAIT is an instruction to the broker and isn't stored either, and Apache's brokers drop empty values.</remarks>
    public byte[] AddTo(ReadOnlySpan<byte> properties) => Add(properties, _rules.AddsMessageId, _rules.RemovesWait);

    /// <summary>As <see cref="AddTo"/>, for a message of a transaction.</summary>
    public byte[] AddToHalf(ReadOnlySpan<byte> properties) =>
        Add(properties, _rules.AddsMessageId, _rules.RemovesWait && !_rules.HalfMessagesKeepWait);

    /// <summary>The properties of a batch itself with the marks, as Apache's broker appends them to each message of the batch.</summary>
    public byte[] AddToBatch(ReadOnlySpan<byte> properties) =>
        _rules.MarksBatches ? Add(properties, addsId: false, removesWait: false) : [.. properties];

    /// <summary>Both lists of properties, one after the other. Where a name is in both, readers take the later value.</summary>
    public static byte[] Join(ReadOnlySpan<byte> properties, ReadOnlySpan<byte> later)
    {
        properties = properties.TrimEnd(MessageProperties.PropertyEnd);
        return properties.IsEmpty ? [.. later] : [.. properties, MessageProperties.PropertyEnd, .. later];
    }

    private byte[] Add(ReadOnlySpan<byte> properties, bool addsId, bool removesWait)
    {
        var kept = properties.Length < 1024 ? stackalloc byte[properties.Length + 1] : new byte[properties.Length + 1];
        var (length, isChanged, hasId) = (0, false, false);
        var rest = properties;
        while (MessageProperties.Next(ref rest, out var name, out var value))
        {
            if (value.IsEmpty || IsLeftOut(name, removesWait))
            {
                isChanged = true;
                continue;
            }

            hasId |= name.SequenceEqual("UNIQ_KEY"u8);
            properties.Overlaps(name, out var at);
            var pair = properties.Slice(at, name.Length + 1 + value.Length);
            pair.CopyTo(kept[length..]);
            length += pair.Length;
            kept[length++] = MessageProperties.PropertyEnd;
        }

        var own = isChanged ? kept[..length] : properties;
        return Join(hasId || !addsId ? own : MessageProperties.With(own, MessageProperties.UniqKey, _ids.Next()), Current().Encoded);
    }

    private bool IsLeftOut(ReadOnlySpan<byte> name, bool removesWait) =>
        name.SequenceEqual("WAIT"u8) ? removesWait
        : name.SequenceEqual("MSG_REGION"u8) || name.SequenceEqual("TRACE_ON"u8) ? _rules.AddsRegion
        : name.SequenceEqual("POP_CK"u8) ? _rules.RemovesPopReceipt
        : name.SequenceEqual("CLUSTER"u8);

    private Marks Current()
    {
        var options = liveOptions.Current;
        var marks = _marks;
        if (marks.Encoded.Length > 0 && marks.RegionId == options.RegionId && marks.TraceOn == options.TraceOn) return marks;
        List<KeyValuePair<string, string>> pairs = [new(MessageProperties.Cluster, address.ClusterName)];
        if (_rules.AddsRegion)
        {
            pairs.Add(new(MessageProperties.MsgRegion, options.RegionId));
            pairs.Add(new(MessageProperties.TraceSwitch, options.TraceOn ? "true" : "false"));
        }

        return _marks = new(options.RegionId, options.TraceOn, MessageProperties.Encode(pairs));
    }
}
