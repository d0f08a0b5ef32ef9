using System.Text;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>
/// ACL 2.0 as an application and its operator meet it: users and policies made by the client, and what they let a producer and a consumer
/// do.
/// </summary>
public sealed class UserAdminTests
{
    private const string Settings = """
        authenticationEnabled=true
        authorizationEnabled=true
        initAuthenticationUser={"username":"root","password":"a secret"}
        """;

    private static readonly AclCredentials Root = new("root", "a secret");
    private static readonly AclCredentials Shop = new("shop", "the shop's");

    [Fact]
    public async Task A_user_sends_and_consumes_what_its_policies_allow()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(Settings, "broker-a", "broker-b");
        await using var connection = new RocketMQConnection(new() { NameServers = [cluster.NameServers], Credentials = Root });
        var admin = new RocketMQAdmin(connection);
        foreach (var name in (string[])["orders", "payments"])
            await admin.Topics.CreateOrUpdateAsync(new TopicConfig { TopicName = name, ReadQueueNums = 1, WriteQueueNums = 1 }, null, Ct);
        await admin.Users.CreateAsync(new UserInfo(Shop.AccessKey, Shop.SecretKey), Ct);

        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer("shop") with { Credentials = Shop }, Ct);
        Assert.Equal("check the access key and the user's policies", (await RefusedAsync(producer, "orders")).Advice);
        await admin.Users.PutPoliciesAsync(
            new(
                "User:shop",
                [new(null, [new("Topic:ord*", ["Pub", "Sub"], [], AclInfo.Allow), new("Group:*", ["Sub"], ["127.0.0.1"], AclInfo.Allow)])]
            ),
            Ct
        );
        Assert.True((await producer.SendAsync(new("orders", "sold"u8.ToArray()), Ct)).IsAcknowledged);
        Assert.Equal(ResponseCode.NoPermission, (await RefusedAsync(producer, "payments")).Code);

        var received = new Received();
        await using (await RocketMQConsumer.StartAsync(cluster.Consumer("orders") with { Credentials = Shop }, received.HandleAsync, Ct))
            await received.HasAsync(1);
        Assert.Equal(["sold"], received.Texts);

        await admin.Users.UpdateAsync(new UserInfo(Shop.AccessKey, "a new one"), Ct);
        Assert.Equal("check the secret key", (await RefusedAsync(producer, "orders")).Advice);
    }

    [Fact]
    public async Task Each_broker_has_the_users_and_policies_that_were_made()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(Settings, "broker-a", "broker-b");
        await using var connection = new RocketMQConnection(new() { NameServers = [cluster.NameServers], Credentials = Root });
        var users = new RocketMQAdmin(connection).Users;
        await users.CreateAsync(new UserInfo("shop", "x"), Ct);
        await users.PutPoliciesAsync(
            new("User:shop", [new("Default", [new("Topic:a", ["Pub"], [], AclInfo.Allow), new("Topic:b", ["All"], [], AclInfo.Deny)])]),
            Ct
        );
        foreach (var untyped in (string[])["b", "", "Topics:b"])
            await Assert.ThrowsAsync<ArgumentException>(() => users.DeletePoliciesAsync("shop", untyped, AclInfo.Default, Ct));
        await users.DeletePoliciesAsync("shop", "Topic:a", AclInfo.Default, Ct);
        foreach (var broker in (string[])["broker-a", "broker-b"])
        {
            var address = cluster.Address(broker);
            Assert.Equal(["root", "shop"], (await users.ListAsync(address, cancellationToken: Ct)).Select(static user => user.Username));
            Assert.Equal(new("shop", "x", UserInfo.Normal, UserInfo.Enable), await users.GetAsync(address, "shop", Ct));
            var policy = Assert.Single((await users.GetPoliciesAsync(address, "shop", Ct))!.Policies);
            Assert.Equal(
                (AclInfo.Default, "Topic:b", AclInfo.Deny),
                (policy.PolicyType, Assert.Single(policy.Entries).Resource, policy.Entries[0].Decision)
            );
            Assert.Empty(await users.ListPoliciesAsync(address, resourceFilter: "Topic:a", cancellationToken: Ct));
            Assert.Null(await users.GetPoliciesAsync(address, "root", Ct));
        }

        var e = await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => users.CreateAsync(new UserInfo("shop", "hidden"), Ct));
        Assert.Contains("The user is existed", e.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", e.ToString(), StringComparison.Ordinal);
        await users.DeleteAsync("shop", Ct);
        Assert.Null(await users.GetAsync(cluster.Address("broker-b"), "shop", Ct));
    }

    private static Task<RocketMQSendException> RefusedAsync(RocketMQProducer producer, string topic) =>
        Assert.ThrowsAsync<RocketMQSendException>(() =>
            producer.SendAsync(new(topic, Encoding.UTF8.GetBytes("refused")), Ct).AsTask().SoonAsync()
        );
}
