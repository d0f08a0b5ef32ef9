using System.Runtime.CompilerServices;
using System.Threading.Channels;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Finding;

/// <summary>Finds messages by key or producer's id in all topics. Brokers index messages by topic, so each topic needs a request.</summary>
public static class AllTopicsSearch
{
    private const int MaxRequests = 8;

    /// <param name="admin">The cluster. Brokers that don't answer are skipped.</param>
    /// <param name="topics">All topics.</param>
    /// <param name="text">The key or id.</param>
    /// <param name="progress">Receives the number of searched topics.</param>
    /// <param name="onCut">Called for each topic that may have more matches than its brokers return.</param>
    public static async IAsyncEnumerable<MessageRecord> FindAsync(
        RocketMQAdmin admin,
        IReadOnlyList<TopicSummary> topics,
        string text,
        Action<ScanProgress> progress,
        Action onCut,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // Topics of applications come first, then retries and dead letters of the same messages.
        var ordered = topics
            .Where(static topic => topic.Kind != TopicKind.System)
            .OrderBy(static topic => topic.Kind is TopicKind.Retry or TopicKind.DeadLetter)
            .ToList();
        var found = Channel.CreateBounded<MessageRecord>(MaxRequests);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var searching = Task.Run(
            () => SearchAsync(admin, ordered, text, progress, onCut, found.Writer, stop.Token), CancellationToken.None);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            await foreach (var record in found.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
                if (seen.Add(MessageId.Create(record.StoreHost, record.PhysicalOffset))) yield return record;
        }
        finally
        {
            // The caller may need no more messages.
            await stop.CancelAsync().ConfigureAwait(false);
            await searching.ConfigureAwait(false);
        }
    }

    private static async Task SearchAsync(
        RocketMQAdmin admin,
        IReadOnlyList<TopicSummary> topics,
        string text,
        Action<ScanProgress> progress,
        Action onCut,
        ChannelWriter<MessageRecord> found,
        CancellationToken cancellationToken
    )
    {
        var done = 0;
        progress(new(0, topics.Count));
        try
        {
            var limit = new ParallelOptions { MaxDegreeOfParallelism = MaxRequests, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(topics, limit, async (topic, stop) =>
            {
                foreach (var record in (await InTopicAsync(admin, topic.Name, text, stop).ConfigureAwait(false)).Read(onCut))
                    await found.WriteAsync(record, stop).ConfigureAwait(false);
                progress(new(Interlocked.Increment(ref done), topics.Count));
            }).ConfigureAwait(false);
            found.Complete();
        }
        catch (Exception e)
        {
            // The reader of the channel throws it.
            found.Complete(e);
        }
    }

    private static async Task<Limited<MessageRecord>> InTopicAsync(
        RocketMQAdmin admin,
        string topic,
        string text,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var byKey = await admin.Messages.SearchKeyAsync(topic, text, null, null, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            // Producers make ids of 32 hexadecimal digits; those of IPv6 hosts are longer.
            if (text.Length < 32) return byKey;
            var byId = await admin.Messages.SearchIdAsync(topic, text, cancellationToken).ConfigureAwait(false);
            return new([byId, byKey]);
        }
        catch (RocketMQTopicNotFoundException)
        {
            // It was deleted during the search.
            return new([], reachedLimit: false);
        }
    }
}
