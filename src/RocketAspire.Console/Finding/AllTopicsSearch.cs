using System.Runtime.CompilerServices;
using System.Threading.Channels;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Finding;

/// <summary>Finds messages by key or producer's id in all topics. Brokers index messages by topic, so each topic needs a request.</summary>
/// <param name="call">The cluster. Its reader skips the brokers that don't answer.</param>
/// <param name="onCut">Called for each topic that may have more matches than its brokers return.</param>
internal sealed class AllTopicsSearch(OperationContext call, string text, Action<ScanProgress> progress, Action onCut)
{
    private const int MaxRequests = 8;

    public async IAsyncEnumerable<MessageRecord> FindAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The pages' list of topics may lack one that a producer has just created.
        var topics = await call.Reader.Topics.ListAsync(cancellationToken).ConfigureAwait(false);
        // Topics of applications come first, then retries and dead letters of the same messages.
        var ordered = topics
            .Where(static topic => topic.Kind != TopicKind.System)
            .OrderBy(static topic => topic.Kind is TopicKind.Retry or TopicKind.DeadLetter)
            .ToList();
        var found = Channel.CreateBounded<MessageRecord>(MaxRequests);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var searching = Task.Run(() => SearchAsync(ordered, found.Writer, stop.Token), CancellationToken.None);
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

    private async Task SearchAsync(List<TopicSummary> topics, ChannelWriter<MessageRecord> found, CancellationToken cancellationToken)
    {
        var done = 0;
        progress(new(0, topics.Count));
        try
        {
            // Waiting messages come first, because one that is delivered meanwhile is then found in its topic.
            await SearchOneAsync(static index => index.FindWaitingAsync(), cancellationToken).ConfigureAwait(false);
            var limit = new ParallelOptions { MaxDegreeOfParallelism = MaxRequests, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(topics, limit, async (topic, stop) =>
            {
                await SearchOneAsync(index => index.FindStoredAsync(topic.Name), stop).ConfigureAwait(false);
                progress(new(Interlocked.Increment(ref done), topics.Count));
            }).ConfigureAwait(false);
            found.Complete();
        }
        catch (Exception e)
        {
            // The reader of the channel throws it.
            found.Complete(e);
        }

        async Task SearchOneAsync(Func<KeyLookup, Task<Limited<MessageRecord>>> search, CancellationToken stop)
        {
            // Producers make ids of 32 hexadecimal digits; those of IPv6 hosts are longer.
            bool[] kinds = text.Length < 32 ? [false] : [true, false];
            try
            {
                foreach (var isId in kinds)
                {
                    var matches = await search(new KeyLookup(call with { Token = stop }, text, isId)).ConfigureAwait(false);
                    foreach (var record in matches.Read(onCut)) await found.WriteAsync(record, stop).ConfigureAwait(false);
                }
            }
            catch (RocketMQTopicNotFoundException)
            {
                // It was deleted during the search.
            }
        }
    }
}
