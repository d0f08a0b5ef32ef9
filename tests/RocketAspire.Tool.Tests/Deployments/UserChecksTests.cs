using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Verifying;

namespace RocketAspire.Tool.Tests.Deployments;

public sealed class UserChecksTests
{
    private static readonly Dictionary<string, string> Secrets = new() { ["ROCKETMQ_SHOP_SECRET"] = "published" };

    [Theory]
    [InlineData("published", null)]
    [InlineData("******", null)]
    [InlineData("earlier", "the secret of shop")]
    public void A_secret_that_the_broker_shows_must_be_the_published_one(string stored, string? expected) =>
        Assert.Equal(expected, Outdated(stored, Rule("Topic:Orders", AclInfo.Allow)).SingleOrDefault());

    [Theory]
    [InlineData("Topic:Wages", AclInfo.Allow, "shop still has Topic:Wages")]
    [InlineData("Topic:Wages", AclInfo.Deny, null)]
    [InlineData("Cluster:*", AclInfo.Allow, null)]
    public void Only_an_undeclared_rule_that_the_set_up_removes_is_outdated(string resource, string decision, string? expected) =>
        Assert.Equal(expected, Outdated("published", Rule(resource, decision)).SingleOrDefault());

    private static PolicyEntryInfo Rule(string resource, string decision) => new(resource, ["Pub"], [], decision);

    private static IEnumerable<string> Outdated(string secret, PolicyEntryInfo rule)
    {
        ListedAccount declared = new("shop", IsAdministrator: false, [Rule("Topic:Orders", AclInfo.Allow)]);
        BrokerUser byHand = new(new("other", "own secret", UserInfo.Normal), [Rule("Topic:*", AclInfo.Allow)], []);
        return UserChecks.Outdated([declared], Secrets, [new(new("shop", secret, UserInfo.Normal), [rule], []), byHand]);
    }
}
