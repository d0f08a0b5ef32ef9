using System.Globalization;
using RocketAspire.Client;

namespace RocketAspire.Console.Changes;

internal static class OffsetText
{
    /// <summary>Writes offsets as <c>broker-a:0=15 broker-a:1=20</c>. The audit log stores this text, and an undo reads it.</summary>
    public static string Write(IEnumerable<KeyValuePair<MessageQueue, long>> offsets) =>
        string.Join(
            ' ',
            offsets.Select(static pair =>
                string.Create(CultureInfo.InvariantCulture, $"{pair.Key.BrokerName}:{pair.Key.QueueId}={pair.Value}")
            )
        );

    public static IReadOnlyDictionary<MessageQueue, long> Read(string topic, string? text)
    {
        var offsets = new Dictionary<MessageQueue, long>();
        foreach (var part in (text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var (equals, colon) = (part.LastIndexOf('='), part.LastIndexOf(':'));
            if (
                colon <= 0
                || equals < colon
                || !int.TryParse(part.AsSpan((colon + 1)..equals), NumberStyles.None, CultureInfo.InvariantCulture, out var queueId)
                || !long.TryParse(part.AsSpan(equals + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            )
            {
                return new Dictionary<MessageQueue, long>();
            }
            offsets[new(topic, part[..colon], queueId)] = offset;
        }

        return offsets;
    }
}
