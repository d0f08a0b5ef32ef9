using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;

namespace RocketAspire.Broker.Simulation.Groups;

/// <param name="Number">The message's body.</param>
/// <param name="IsSelected">Whether the group's subscription matches the message.</param>
internal sealed record Entry(int Number, MessageQueue Queue, TimeSpan SentAt, bool IsSelected)
{
    /// <summary>Null: the broker hasn't answered.</summary>
    public SendResult? Result { get; set; }
}

/// <summary>A message at its offset, as a member received it or as the final log has it.</summary>
internal sealed record Placed(Entry Entry, long Offset);

internal sealed class Ledger(Journal journal)
{
    private readonly ConcurrentDictionary<int, Entry> _entries = new();
    private int _lastNumber;

    public ICollection<Entry> Entries => _entries.Values;

    public static byte[] BodyOf(Entry entry) => Encoding.UTF8.GetBytes($"{entry.Number}");

    public Entry Add(MessageQueue queue, bool isSelected)
    {
        var entry = new Entry(Interlocked.Increment(ref _lastNumber), queue, journal.Now, isSelected);
        _entries[entry.Number] = entry;
        return entry;
    }

    public Placed Find(RocketMQReceivedMessage message) => new(_entries[int.Parse(message.Body.Span, provider: null)], message.QueueOffset);
}
