using System.Text.Json;

namespace RocketAspire.Proxy.Long.Tests;

/// <summary>The proxy, used by Apache's own client for Node.js: the npm package rocketmq-client-nodejs.</summary>
public sealed class NodeClientTests(SharedCluster shared, NodePackage package)
{
    private const int Messages = 50;

    [Fact]
    public async Task All_four_kinds_are_sent_and_come()
    {
        var folder = await package.FolderAsync();
        var cluster = shared.Cluster;
        var options = JsonSerializer.Serialize(new
        {
            endpoints = cluster.Proxy.Endpoint.ToString(),
            topics = new
            {
                normal = await cluster.TopicAsync(queues: 4),
                fifo = await cluster.TopicAsync("FIFO", queues: 4),
                delay = await cluster.TopicAsync("DELAY"),
                transaction = await cluster.TopicAsync("TRANSACTION"),
            },
            group = await cluster.GroupAsync(),
            pushGroup = await cluster.GroupAsync(),
            orderedGroup = await cluster.GroupAsync(static group => group with { ConsumeMessageOrderly = true }),
            messages = Messages,
            timeoutMs = 20_000,
        });
        var (code, output, errors) = await NodePackage.RunAsync(folder, "node", "scenario.js", options);
        Assert.True(code == 0, $"node ended with {code}: {errors}");
        using var result = JsonDocument.Parse(output.Trim().Split('\n')[^1]);
        CheckSent(result.RootElement.GetProperty("sent"));
        CheckReceived(result.RootElement.GetProperty("received"), result.RootElement.GetProperty("sent").GetProperty("due").GetInt64());
    }

    private static void CheckSent(JsonElement sent)
    {
        Assert.True(sent.GetProperty("hasRecallHandle").GetBoolean());
        Assert.Equal(["orphan"], sent.GetProperty("checked").EnumerateArray().Select(static e => e.GetString()).Distinct());
        Assert.Contains("type not match", sent.GetProperty("refused").GetString(), StringComparison.Ordinal);
    }

    private static void CheckReceived(JsonElement received, long due)
    {
        var expected = Enumerable.Range(0, Messages).Select(static i => $"normal {i} ✓").Order(StringComparer.Ordinal);
        Assert.Equal(expected, Bodies(received, "normal").Order(StringComparer.Ordinal));
        Assert.Equal(
            expected,
            received.GetProperty("pushed").EnumerateArray().Select(static e => e.GetString()!).Order(StringComparer.Ordinal)
        );
        foreach (var group in received.GetProperty("fifo").EnumerateArray().GroupBy(static e => e.GetProperty("group").GetString()))
        {
            var numbers = group
                .Select(static e =>
                    int.Parse(e.GetProperty("body").GetString()!.Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture)
                )
                .ToList();
            Assert.Equal(numbers.Order(), numbers);
        }

        Assert.Equal(Messages, received.GetProperty("fifo").GetArrayLength());
        var delayed = Assert.Single(received.GetProperty("delay").EnumerateArray());
        Assert.Equal("delayed", delayed.GetProperty("body").GetString());
        Assert.True(delayed.GetProperty("at").GetInt64() > due - 1100, "the delayed message came early");
        Assert.Equal(["commit", "orphan"], Bodies(received, "transaction").Order(StringComparer.Ordinal));
        Assert.All(
            received.EnumerateObject().Where(static kind => kind.Name != "pushed").SelectMany(static kind => kind.Value.EnumerateArray()),
            static message =>
            {
                Assert.False(message.GetProperty("corrupted").GetBoolean());
                Assert.Equal(1, message.GetProperty("attempt").GetInt32());
            }
        );
    }

    private static IEnumerable<string> Bodies(JsonElement received, string kind) =>
        received.GetProperty(kind).EnumerateArray().Select(static e => e.GetProperty("body").GetString()!);
}
