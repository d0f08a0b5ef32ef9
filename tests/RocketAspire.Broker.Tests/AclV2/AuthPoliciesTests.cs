using System.Net;
using RocketAspire.Broker.AclV2;
using RocketAspire.Client;

namespace RocketAspire.Broker.Tests.AclV2;

public sealed class AuthPoliciesTests
{
    private static readonly IPAddress Remote = IPAddress.Parse("192.168.0.1");

    [Fact]
    public void The_most_exact_policy_decides_whatever_the_order()
    {
        PolicyEntryInfo[] entries =
        [
            Entry("*", AclInfo.Allow),
            Entry("Topic:*", AclInfo.Deny),
            Entry("Topic:test*", AclInfo.Allow),
            Entry("Topic:test_*", AclInfo.Deny),
            Entry("Topic:test_001", AclInfo.Allow),
        ];
        foreach (var order in (PolicyEntryInfo[][])[entries, [.. entries.Reverse()]])
        {
            var policies = AclV2Policies.None.With([new(null, order)]);
            Assert.Equal("Topic:test_001", Decides(policies, AclV2Resource.Topic("test_001")));
            Assert.Equal("Topic:test_*", Decides(policies, AclV2Resource.Topic("test_002")));
            Assert.Equal("Topic:test*", Decides(policies, AclV2Resource.Topic("tests")));
            Assert.Equal("Topic:*", Decides(policies, AclV2Resource.Topic("other")));
            Assert.Equal("*", Decides(policies, AclV2Resource.Group("test_001")));
        }
    }

    [Fact]
    public void Default_policies_are_asked_only_when_no_custom_one_matches()
    {
        var policies = AclV2Policies.None.With([
            new("Custom", [Entry("Topic:*", AclInfo.Deny)]),
            new("Default", [Entry("Topic:orders", AclInfo.Allow), Entry("Group:*", AclInfo.Allow)]),
        ]);
        Assert.Equal("Topic:*", Decides(policies, AclV2Resource.Topic("orders")));
        Assert.Equal("Group:*", Decides(policies, AclV2Resource.Group("%RETRY%consumers")));
    }

    [Theory]
    [InlineData("192.168.0.1", true)]
    [InlineData("192.168.0.2", false)]
    [InlineData("192.168.0.0/24", true)]
    [InlineData("192.168.0.77/16", true)]
    [InlineData("192.168.1.0/24", false)]
    [InlineData("0.0.0.0/0", true)]
    [InlineData("::/0", false)]
    public void A_policy_counts_for_its_source_addresses(string source, bool counts)
    {
        var policies = AclV2Policies.None.With([new(null, [new("Topic:*", ["Pub"], [source], "allow")])]);
        Assert.Equal(counts, policies.Find(new(AclV2Resource.Topic("orders"), AclV2Actions.Pub), Remote) is not null);
    }

    [Fact]
    public void An_action_is_one_of_those_that_are_named()
    {
        var policies = AclV2Policies.None.With([
            new(null, [new("Topic:*", ["sub", "Unheard", "GET"], [], "Allow"), new("Group:*", ["All"], [], "Allow")]),
        ]);
        Assert.Equal(["Sub", "Get"], policies.Custom[0].Info.Actions);
        Assert.NotNull(policies.Find(new(AclV2Resource.Topic("orders"), AclV2Actions.Sub | AclV2Actions.Update), Remote));
        Assert.Null(policies.Find(new(AclV2Resource.Topic("orders"), AclV2Actions.Pub), Remote));
        Assert.NotNull(policies.Find(new(AclV2Resource.Group("orders"), AclV2Actions.Delete), Remote));
    }

    [Theory]
    [InlineData("Nonsense:x", "Pub", "", "Allow", "The resource is null.")]
    [InlineData("1:x", "Pub", "", "Allow", "The resource is null.")]
    [InlineData("Topic:x", "Any", "", "Allow", "The actions can not be Any.")]
    [InlineData("Topic:x", "2", "", "Allow", "The actions is empty.")]
    [InlineData("Topic:x", "Pub", "10.1", "Allow", "The source ip is invalid.")]
    [InlineData("Topic:x", "Pub", "10.0.0.0/33", "Allow", "The source ip is invalid.")]
    [InlineData("Topic:x", "Pub", "", "Maybe", "The decision is null or illegal.")]
    public void A_wrong_policy_is_refused_in_Apaches_words(string resource, string action, string source, string decision, string remark)
    {
        var entry = new PolicyEntryInfo(resource, [action], source.Length == 0 ? [] : [source], decision);
        Assert.Equal(remark, Assert.Throws<AclV2Exception>(() => AclV2Policies.None.With([new(null, [entry])])).Message);
    }

    private static PolicyEntryInfo Entry(string resource, string decision) => new(resource, ["Pub"], ["192.168.0.0/24"], decision);

    private static string? Decides(AclV2Policies policies, AclV2Resource resource) =>
        policies.Find(new(resource, AclV2Actions.Pub), Remote)?.Info.Resource;
}
