using System.Diagnostics;
using RocketAspire.Store;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft.Metadata;

[Collection<AloneInTheProcess>]
public sealed class ScaleTests
{
    /// <summary>On the real disk, each answered before the next is asked for, with the tables saved in between.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task Ten_thousand_topics_created_one_by_one_stay_fast()
    {
        const int Topics = 10_000;
        using var folder = new TemporaryFolder();
        await using var node = await MetadataNode.OpenAsync(new FileSystemDevice(), root: folder["store"], change: static o =>
            o with
            {
                Flush = FlushMode.Async,
                CommitLogFileSizeBytes = 16 << 20,
            }
        );
        node.Store.Appended += () => node.Store.SetConfirmOffset(node.Store.MaxPhysicalOffset);
        await node.LeadAsync(1);
        var first = await CreateAsync(node, 0, 1000);
        var middle = await CreateAsync(node, 1000, 8000);
        var saving = Stopwatch.StartNew();
        await node.Metadata.SaveAsync();
        saving.Stop();
        var last = await CreateAsync(node, 9000, 1000);
        var bytes = node.Store.MaxPhysicalOffset / Topics;
        var putBack = Stopwatch.StartNew();
        node.LoseLead(1);
        putBack.Stop();
        TestContext.Current.SendDiagnosticMessage(
            $"topics 1-1000: {first.TotalMicroseconds / 1000:0} us each, 1001-9000: {middle.TotalMicroseconds / 8000:0} us, 9001-10000: "
                + $"{last.TotalMicroseconds / 1000:0} us; {bytes} bytes of log each; "
                + $"saving 9000 topics {saving.ElapsedMilliseconds} ms, putting 10000 back {putBack.ElapsedMilliseconds} ms, a base of "
                + $"{node.Metadata.Export().Length} bytes"
        );
        Assert.Equal(Topics, node.Records);
        Assert.InRange(bytes, 1, 1000);

        // Measured: about 0.1 ms each whatever the number; with a whole table a change it would be 10 ms and more at the end.
        Assert.True(last < TimeSpan.FromSeconds(5), $"the last thousand took {last.TotalMilliseconds:0} ms");
    }

    private static async Task<TimeSpan> CreateAsync(MetadataNode node, int from, int count)
    {
        var watch = Stopwatch.StartNew();
        for (var i = from; i < from + count; i++) Assert.Null(await node.PutTopicAsync($"topic-{i}"));
        return watch.Elapsed;
    }
}
