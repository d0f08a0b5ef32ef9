using Microsoft.Extensions.Configuration;
using RocketAspire.Client;
using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Tests;

/// <summary>Clusters with access control.</summary>
public sealed class AclTests
{
    private static readonly AclCredentials Owner = new("cluster-owner", "owner's own secret");

    [Theory]
    [InlineData("No acl config for rocketmq2", "brokers don't know the account rocketmq2")]
    [InlineData(
        "org.apache.rocketmq.acl.common.AclException: Check signature failed for accessKey=rocketmq2",
        "wrong secret key for account rocketmq2"
    )]
    [InlineData(
        "Need admin permission for request code=17, but accessKey=user1 is not",
        "this needs an admin account, which this one is not: user1"
    )]
    [InlineData(
        "org.apache.rocketmq.acl.common.AclException: No default permission for topic:orders",
        "the account has no permission for topic:orders"
    )]
    [InlineData("User:alice is not found.", "brokers don't know the user, or it is disabled: alice")]
    [InlineData("check signature failed.", "wrong secret key for account")]
    [InlineData("the broker is busy", null)]
    public void Refusals_of_all_releases_are_understood(string remark, string? expected) =>
        Assert.Equal(expected, AclRefusal.Of(remark)?.Text.TrimEnd());

    [Theory]
    [InlineData("--access-key", "only-one", "--secret-key")]
    [InlineData("--account", "/nowhere/tools.yml", "--account")]
    [InlineData("--tls", "perhaps", "--tls")]
    [InlineData("--vip", "perhaps", "--vip")]
    public void A_wrong_connection_setting_is_reported_in_one_line(string name, string value, string expected)
    {
        Assert.Null(ConsoleOptions.Read(new ConfigurationBuilder().AddCommandLine([name, value]).Build(), out var problem));
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_of_a_changed_connection_contains_no_secret() =>
        Assert.Equal(
            "127.0.0.1:9876, with TLS, through the VIP port, as cluster-owner",
            new ClusterTarget(["127.0.0.1:9876"], Owner, Tls: true, VipChannel: true).ToString()
        );
}
