using System.Text.Json;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.NodeProcesses.Long.Tests.ForeignClients;

/// <summary>The default cluster works with a client of another project: the npm package ali-ons.</summary>
public sealed class AliOnsTests(AliOns client, ClusterPool pool) : ClusterTests(pool, TimeSpan.FromMinutes(3)), IClassFixture<AliOns>
{
    [Fact]
    public async Task A_thousand_messages_go_over_both_masters_and_two_consumers_share_them_twice()
    {
        client.SkipIfNotInstalled();
        var nameServers = await ClusterAsync("Foreign");
        var options = new { nameServers, topic = "Foreign", messages = 1000, rounds = 2, consumers = 2, timeoutMs = 60000 };
        using var result = await client.RunAsync("scenario.js", options, Ct);
        var sent = result.RootElement.GetProperty("sent");
        Assert.Equal(0, sent.GetProperty("failed").GetArrayLength());
        Assert.Equal(["broker-a", "broker-b"], sent.GetProperty("byBroker").EnumerateObject().Select(static p => p.Name).Order());
        Assert.Equal(2, result.RootElement.GetProperty("rounds").GetArrayLength());
        foreach (var round in result.RootElement.GetProperty("rounds").EnumerateArray())
        {
            Assert.Equal(1000, Int(round, "distinct"));
            Assert.Equal(0, round.GetProperty("missing").GetArrayLength());
            var perConsumer = round.GetProperty("perConsumer").EnumerateArray();
            Assert.All(perConsumer, static got => Assert.True(got.GetInt32() > 0, "one consumer got nothing"));
        }
    }

    /// <summary>One run for all of them: the first retry comes after 10 s, and the others pass meanwhile.</summary>
    [Fact]
    public async Task Broadcast_delay_levels_tags_and_retries_work()
    {
        client.SkipIfNotInstalled();
        var topics = new { broadcast = "ForeignBroadcast", delay = "ForeignDelay", tags = "ForeignTags", retry = "ForeignRetry" };
        var nameServers = await ClusterAsync(topics.broadcast, topics.delay, topics.tags, topics.retry);
        using var result = await client.RunAsync("features.js", new { nameServers, topics, timeoutMs = 60000 }, Ct);
        JsonElement Of(string feature) => result.RootElement.GetProperty(feature).GetProperty("result");
        Assert.Equal("not this time", Assert.Single(Errors("retry"))[^"not this time".Length..]);
        Assert.Empty(Errors("broadcast").Concat(Errors("delay")).Concat(Errors("tags")));

        // Each of the two consumers gets all.
        var broadcast = Of("broadcast").EnumerateArray().ToArray();
        Assert.Equal([40, 40], broadcast.Select(static each => Int(each, "deliveries")));
        Assert.Equal([0, 0], broadcast.Select(static each => each.GetProperty("missing").GetArrayLength()));

        foreach (var (message, levelMs) in Of("delay").EnumerateArray().Zip([0, 1000, 5000]))
        {
            var tookMs = Assert.Single(message.GetProperty("tookMs").EnumerateArray()).GetInt32();
            Assert.True(tookMs >= levelMs, $"{message.GetProperty("body")} took {tookMs} ms");
        }

        // What the consumer doesn't want the brokers don't send.
        var tags = Of("tags");
        Assert.Equal((10, 0, 10, 20), (Int(tags, "red"), Int(tags, "green"), Int(tags, "blue"), Int(tags, "pulled")));

        var deliveries = Of("retry").EnumerateArray().ToArray();
        Assert.Equal(2, deliveries.Length);
        Assert.Equal(["try again", "try again"], deliveries.Select(static each => each.GetProperty("body").GetString()));
        Assert.Equal([topics.retry, topics.retry], deliveries.Select(static each => each.GetProperty("topic").GetString()));
        Assert.Equal([0, 1], deliveries.Select(static each => Int(each, "reconsumeTimes")));
        Assert.Equal(deliveries[0].GetProperty("origin").GetString(), deliveries[1].GetProperty("origin").GetString());
        // Delay level 3, the first of a message that comes back.
        Assert.InRange(Int(deliveries[1], "afterMs"), 10_000, int.MaxValue);

        List<string> Errors(string feature) =>
            [.. result.RootElement.GetProperty(feature).GetProperty("errors").EnumerateArray().Select(static error => error.GetString()!)];
    }

    /// <summary>The name servers of a cluster that has the topics, each with four queues on each master.</summary>
    private async Task<string[]> ClusterAsync(params string[] topics)
    {
        var cluster = await TakeAsync("2m-2s-sync");
        foreach (var topic in topics) await cluster.Admin.CreateOnMastersAsync(topic, 4, Ct);
        return [.. cluster.Topology.NameServers.Select(static n => n.Address)];
    }

    private static int Int(JsonElement element, string name) => element.GetProperty(name).GetInt32();
}
