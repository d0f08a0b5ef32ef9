using System.Text;
using System.Text.Json.Nodes;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Tests.Settings;

public sealed class TopicsFileKeyTests
{
    [Theory]
    [InlineData("topics: [{?: 1}]", "topics")]
    [InlineData("groups: [{?: 1}]", "groups")]
    [InlineData("groups: [{name: g, subscriptions: [{?: 1}]}]", "groups subscriptions")]
    [InlineData("accounts: [{?: 1}]", "accounts")]
    [InlineData("accounts: [{name: a, permissions: [{?: 1}]}]", "accounts permissions")]
    public void The_schema_has_the_keys_that_the_file_allows(string text, string lists)
    {
        var schema = lists.Split(' ')
            .Aggregate(JsonNode.Parse(TopicsFile.Schema)!, static (node, list) => node["properties"]![list]!["items"]!);
        var refusal = Assert.Throws<RocketMQSettingException>(() => Read(text.Replace("?", "zzzzzzzzzz", StringComparison.Ordinal)));
        Assert.Equal(
            schema["properties"]!.AsObject().Select(static key => key.Key).Order(),
            refusal.Message.Split("allowed: ")[1].Split(", ").Order());
    }

    [Fact]
    public void Each_key_that_is_read_is_written()
    {
        const string Whole = """
            version: 1
            topics:
              - name: Orders
                queues: 8
                kind: fifo
                permission: none
                brokers:
                  - broker-a
                attributes:
                  reserve.time: "9"
            groups:
              - name: parcels
                ordered: true
                pop: false
                maxRetries: 0
                consume: false
                attributes:
                  priority.factor: "50"
                subscriptions:
                  - topic: Orders
                    tags: paid
            accounts:
              - name: shop-service
                administrator: true
                permissions:
                  - resource: Topic:Orders
                    actions:
                      - Pub
                    deny: true
                    from:
                      - 192.0.2.1

            """;
        Assert.Equal(Whole, TopicsFile.Write(Read(Whole)));
    }

    private static DeclarationSet Read(string text) => TopicsFile.Read(new MemoryStream(Encoding.UTF8.GetBytes(text)), "topics.yml");
}
