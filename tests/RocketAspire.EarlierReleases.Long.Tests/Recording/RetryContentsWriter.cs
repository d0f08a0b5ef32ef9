using System.Text;
using RocketAspire.Client;
using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using static RocketAspire.EarlierReleases.Tests.Stores.RetryContents;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

/// <summary>Lets the release's handlers and receivers leave <see cref="RetryContents"/>.</summary>
internal sealed class RetryContentsWriter(ClusterNodes cluster, IReadOnlyList<BrokerEndpoint> masters)
{
    private static readonly TimeSpan AfterRecording = TimeSpan.FromMinutes(2);

    // Delay levels, see Contents.Settings. A consumer stops within the ten seconds.
    private static readonly ConsumeResult OneSecond = ConsumeResult.RetryAtLevel(1);
    private static readonly ConsumeResult TwoMinutes = ConsumeResult.RetryAtLevel(3);
    private static readonly ConsumeResult Decades = ConsumeResult.RetryAtLevel(4);
    private static readonly ConsumeResult TenSeconds = ConsumeResult.RetryAtLevel(5);

    /// <summary>The messages in their order, with the handler's result for each delivery.</summary>
    private static readonly OrderedDictionary<string, ConsumeResult[]> Results = new(StringComparer.Ordinal)
    {
        [Contents.Done] = [ConsumeResult.Success],
        [DoneAtRetry] = [OneSecond, ConsumeResult.Success],
        [DeadLetter] = [ConsumeResult.DeadLetterBecause("no address")],
        [Contents.NotDue] = [Decades],
        [Delayed] = [TwoMinutes],
        [DelayedTwice] = [OneSecond, TwoMinutes],
        [Copied] = [TenSeconds],
        [InHand] = [TenSeconds],
        [Unread] = [TenSeconds],
    };

    public static async Task WriteAsync(ClusterNodes cluster)
    {
        Releases.RequireBuildInCheckout();
        var writer = new RetryContentsWriter(cluster, await cluster.MastersAsync());
        await cluster.Admin.Topics.CreateOrUpdateAsync(ContentsWriter.Topic(Parcels));
        await writer.SendAsync(Results.Keys);
        await Task.WhenAll(Groups.Select(writer.HandleAsync));
        foreach (var group in Groups) await writer.HasAsync(TopicNames.Retry(group), 5);
        await writer.SendAsync([Invisible, Unsettled, Revived]);
        await Task.WhenAll(Groups.Select(writer.ReceiveAsync));
        foreach (var group in Groups) await writer.HasAsync(PopTopics.Retry(Parcels, group, v2: false), 1);
    }

    private async Task SendAsync(IEnumerable<string> texts)
    {
        var sender = new MessageSender(cluster.Connection);
        foreach (var text in texts)
        {
            var message = new RocketMQMessage(Parcels, Encoding.UTF8.GetBytes(text)) { Tag = Tag };
            foreach (var master in masters)
                Assert.True((await sender.SendAsync(master.Address, new(Parcels, master.BrokerName, 0), message)).IsAcknowledged);
        }
    }

    private async Task HandleAsync(string group)
    {
        var left = masters.Count * Results.Values.Sum(static results => results.Length);
        var options = Consumer(cluster, group) with { Pop = true, Concurrency = 1, ConsumeFromWhere = ConsumeFromWhere.FirstOffset };
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            Interlocked.Decrement(ref left);
            return new(Results[TextOf(message)][message.ReconsumeTimes]);
        });
        await Eventually.TrueAsync($"the handler of {group} has given each result", () => Volatile.Read(ref left) == 0);
    }

    private async Task ReceiveAsync(string group)
    {
        await using var receiver = await RocketMQReceiver.StartAsync(Receiver(cluster, group) with { InvisibleTime = AfterRecording });
        // In b95f2ab5 the message in hand blocks the retry topic, so the one behind it stays unread.
        // Later releases move its lease to the original, and deliver the next one too.
        string[] behind = Releases.Recorded == Releases.Third ? [] : [Unread];
        var left = masters.SelectMany(_ => (string[])[Copied, InHand, Invisible, Unsettled, Revived, .. behind]).ToList();
        while (left.Count > 0)
        {
            var message = Assert.Single(await receiver.ReceiveAsync(maxMessages: 1));
            var text = TextOf(message);
            Assert.True(left.Remove(text), $"{group} received '{text}'");
            if (text is Copied or Invisible) await receiver.RetryAfterAsync(message, AfterRecording);
            if (text is Revived) await receiver.RetryAfterAsync(message, TimeSpan.FromSeconds(10));
        }
    }

    private Task HasAsync(string topic, int count) => Task.WhenAll(masters.Select(master => Eventually.TrueAsync(
        $"{topic} has {count} messages", async () => await cluster.Admin.GetMaxOffsetAsync(master.Address, topic, 0) == count)));
}
