using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Store.Log;

/// <summary>
/// Tells U+0000 in a property from a sector that was never written. Properties with zero bytes end with a separator and the number of
/// those bytes, which a lost sector changes. Readers skip that entry, because it has no name and value.
/// </summary>
/// <remarks>
/// Recovery takes any other zero in the properties for such a sector. After an unclean stop, a record with U+0000 past the restart point
/// therefore counts as damaged if Apache's broker wrote it.
/// </remarks>
internal static class ZeroCount
{
    public static bool Matches(ReadOnlySpan<byte> properties) => !properties.Contains((byte)0) || properties.EndsWith(EntryOf(properties));

    /// <summary>The length with which the log stores these properties.</summary>
    public static int StoredLength(ReadOnlySpan<byte> properties) =>
        properties.Length + (Matches(properties) ? 0 : EntryOf(properties).Length);

    public static MessageRecord AddTo(MessageRecord message)
    {
        var properties = message.Properties.Span;
        if (Matches(properties)) return message;
        return new()
        {
            Topic = message.Topic,
            QueueId = message.QueueId,
            Flag = message.Flag,
            QueueOffset = message.QueueOffset,
            PhysicalOffset = message.PhysicalOffset,
            SysFlag = message.SysFlag,
            BornTimestamp = message.BornTimestamp,
            BornHost = message.BornHost,
            StoreTimestamp = message.StoreTimestamp,
            StoreHost = message.StoreHost,
            ReconsumeTimes = message.ReconsumeTimes,
            PreparedTransactionOffset = message.PreparedTransactionOffset,
            Body = message.Body,
            BodyCrc = message.BodyCrc,
            Properties = (byte[])[.. properties, .. EntryOf(properties)],
        };
    }

    private static byte[] EntryOf(ReadOnlySpan<byte> properties) =>
        [MessageProperties.PropertyEnd, .. Encoding.ASCII.GetBytes(properties.Count((byte)0).ToString(CultureInfo.InvariantCulture))];
}
