using System.Net;
using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Writing;

/// <summary>
/// Keeps delayed, timed and half messages out of a topic that was deleted while they waited, and so out of a new topic of that name.
/// </summary>
/// <remarks>
/// <para>
/// Each deletion leaves a note in a queue of its own, which every node of the group has. A waiting message is void when it stands before
/// a note of its topic in the log. Retention deletes the log from its beginning, so a note outlives these messages.
/// </para>
/// <para>
/// A waiting message names only its topic. The store's own record of the deletion is in no queue, so a later master couldn't find it.
/// </para>
/// </remarks>
internal sealed class DeletedTopics(MessageStore store, TimeProvider time)
{
    private const int ReadCount = 1024;
    private const int ReadBytes = 1 << 20;
    private static readonly IPEndPoint Nowhere = new(IPAddress.Loopback, 0);

    // Held from the look at the notes until the copy is in the log, so that no note comes between them.
    private readonly Lock _gate = new();

    // The physical offset of each topic's last note.
    private readonly Dictionary<string, long> _notes = new(StringComparer.Ordinal);
    private long _nextNote;
    private int _term = -1;

    public AppendResult Note(string topic)
    {
        lock (_gate)
        {
            Follow();
            var result = store.AppendAccepted(new MessageRecord
            {
                Topic = TopicNames.DeletedTopics,
                BornTimestamp = time.GetUtcNow().ToUnixTimeMilliseconds(),
                BornHost = Nowhere,
                StoreHost = Nowhere,
                Body = Encoding.UTF8.GetBytes(topic),
            });
            if (result.IsOk) _notes[topic] = result.PhysicalOffset;
            return result;
        }
    }

    public bool IsVoid(MessageRecord waiting)
    {
        lock (_gate)
        {
            Follow();
            return _notes.Count > 0
                && MessageProperties.Get(waiting.Properties.Span, MessageProperties.RealTopic) is { } topic
                && _notes.TryGetValue(topic, out var note)
                && note > waiting.PhysicalOffset;
        }
    }

    /// <summary>Whether the topic was deleted behind that place of the log.</summary>
    public bool WasDeletedAfter(string topic, long physicalOffset)
    {
        lock (_gate)
        {
            Follow();
            return _notes.TryGetValue(topic, out var note) && note > physicalOffset;
        }
    }

    /// <summary>Appends the next copy of a waiting message. Null when the message is void: then nothing is appended.</summary>
    public AppendResult? Move(MessageRecord waiting, MessageRecord copy, Func<MessageRecord, AppendResult> append)
    {
        lock (_gate) return IsVoid(waiting) ? null : append(copy);
    }

    private void Follow()
    {
        if (store.Terms.Last is var term && term != _term)
        {
            // The notes of an earlier term may have been cut away.
            (_term, _nextNote) = (term, 0);
            _notes.Clear();
            store.CatchUp();
        }

        while (_nextNote < store.QueueBounds(TopicNames.DeletedTopics, 0).Max)
        {
            var read = store.ReadQueue(TopicNames.DeletedTopics, 0, _nextNote, ReadCount, ReadBytes, null);
            foreach (var note in MessageRecordCodec.DecodeAll(read.Body))
            {
                var topic = Encoding.UTF8.GetString(note.Body.Span);
                _notes[topic] = Math.Max(note.PhysicalOffset, _notes.GetValueOrDefault(topic));
            }

            if (read.NextBeginOffset <= _nextNote) return;
            _nextNote = read.NextBeginOffset;
        }
    }
}
