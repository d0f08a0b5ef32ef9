using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Writing;
using RocketAspire.Store;

namespace RocketAspire.Broker.Pulling;

/// <summary>Recognises the offsets that a running consumer has kept from a deleted topic, in the new topic of that name.</summary>
/// <remarks>
/// It applies while the topic's deletion is still in the log. Once the new queue has reached such an offset, the broker accepts it.
/// </remarks>
internal sealed class OutdatedOffsets(DeletedTopics deleted, MessageStore store, ReleaseRules rules)
{
    /// <summary>An offset doesn't name its topic's life, so only one beyond the end of the new queue gives itself away.</summary>
    public bool Contains(string topic, int queueId, long offset)
    {
        if (!rules.KnowsOutdatedOffsets || offset <= store.QueueBounds(topic, queueId).Max || !deleted.WasDeletedAfter(topic, -1))
            return false;
        store.CatchUp();
        return offset > store.QueueBounds(topic, queueId).Max;
    }
}
