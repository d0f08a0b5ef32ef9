using RocketAspire.Broker.AclV2;
using RocketAspire.Client;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;
using Status = RocketAspire.Proxy.V2.Status;

namespace RocketAspire.Proxy.Tests;

/// <summary>A proxy before brokers that keep users and policies (ACL 2.0): it asks them who its clients are.</summary>
public sealed class UserAccessTests : IAsyncLifetime
{
    private const string Settings = """
        authenticationEnabled=true
        authorizationEnabled=true
        innerClientAuthenticationCredentials={"accessKey":"nodes","secretKey":"their own secret"}
        """;

    private ProxyCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await ProxyCluster.StartAsync(brokers: 1, Settings, static options =>
            options with
            {
                Credentials = new AclCredentials("nodes", "their own secret"),
                AccessOfCluster = admin => new Rules(
                    new AclV2RemoteUsers(
                        name => admin.Users.FindAsync(name), authentication: true, authorization: true, TimeProvider.System)
                    {
                        MaxAge = TimeSpan.FromMilliseconds(50),
                    }
                ),
            }
        );
        foreach (var topic in new[] { "Open", "Closed" })
        {
            await _cluster.Admin.Topics.CreateOrUpdateAsync(
                new TopicConfig
                {
                    TopicName = topic,
                    ReadQueueNums = 1,
                    WriteQueueNums = 1,
                },
                null,
                Ct
            );
            await Eventually.TrueAsync($"a route for {topic}", async () =>
                await _cluster.Admin.GetRouteAsync(topic, Ct) is not null
            );
        }

        await _cluster.Admin.Users.CreateAsync(new UserInfo("shop", "the shop's"), Ct);
        await _cluster.Admin.Users.PutPoliciesAsync(
            new("User:shop", [new(null, [new("Topic:Open", ["Pub", "Sub"], [], "Allow"), new("Group:Friends", ["Sub"], [], "Allow")])]),
            Ct
        );
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_user_of_the_brokers_sends_and_receives_what_its_policies_allow()
    {
        using var user = Client("shop", "the shop's");
        await user.SentAsync(Caller.Text("Open", "allowed"));
        var got = Assert.Single(await user.ReceivedAsync("Open", "Friends", 1));
        await user.AckedAsync("Open", "Friends", got.SystemProperties);
        Refused(
            "User:shop has no permission to access Topic:Closed from 127.0.0.1, no matched policies.",
            (await user.SendAsync(Caller.Text("Closed", "no"))).Status
        );
        Refused(
            "User:shop has no permission to access Group:Strangers from 127.0.0.1, no matched policies.",
            (await user.ReceiveAsync(Caller.Receive("Open", "Strangers"))).Status
        );
    }

    [Fact]
    public async Task Who_isnt_known_signs_wrongly_or_is_disabled_is_UNAUTHORIZED()
    {
        using var nobody = new Caller(_cluster.Proxy);
        Refused("username cannot be null.", (await nobody.SendAsync(Caller.Text("Open", "no"))).Status);
        using var unknown = Client("stranger", "x");
        Refused("User:stranger is not found.", (await unknown.SendAsync(Caller.Text("Open", "no"))).Status);
        using var wrong = Client("shop", "x");
        Refused("check signature failed.", (await wrong.SendAsync(Caller.Text("Open", "no"))).Status);
        using var user = Client("shop", "the shop's");
        await _cluster.Admin.Users.UpdateAsync(new UserInfo("shop", UserStatus: UserInfo.Disable), Ct);
        await Eventually.TrueAsync("the proxy to hear of it", async () =>
            (await user.SendAsync(Caller.Text("Open", "no"))).Status is { Code: Code.Unauthorized, Message: "User:shop is disabled." }
        );
    }

    [Fact]
    public async Task Who_was_known_stays_so_while_no_broker_answers()
    {
        var isWell = true;
        var asked = 0;
        var users = new AclV2RemoteUsers(
            _ =>
            {
                asked++;
                return isWell
                    ? Task.FromResult<(UserInfo, AclInfo?)?>((new UserInfo("shop", "x"), null))
                    : Task.FromException<(UserInfo, AclInfo?)?>(new TimeoutException());
            },
            authentication: false, authorization: false, TimeProvider.System)
        { MaxAge = TimeSpan.Zero };
        ValueTask<string?> AskAsync(string name) => users.RefuseAsync(name, System.Net.IPAddress.Loopback, null, default, []);
        Assert.Null(await AskAsync("shop"));
        isWell = false;
        Assert.Null(await AskAsync("shop"));
        Assert.Null(await AskAsync("shop"));
        Assert.Equal(3, asked);
        await Assert.ThrowsAsync<TimeoutException>(async () => await AskAsync("another"));
    }

    private Caller Client(string accessKey, string secretKey) =>
        new(_cluster.Proxy) { Sign = headers => Caller.Signed(headers, accessKey, secretKey) };

    private static void Refused(string message, Status status) => Assert.Equal((Code.Unauthorized, message), (status.Code, status.Message));

    private sealed class Rules(AclV2RemoteUsers users) : IAccessRules
    {
        public ValueTask<string?> RefuseAsync(AccessRequest request, CancellationToken cancellationToken) =>
            users.RefuseAsync(
                request.AccessKey,
                request.Remote,
                request.Signature,
                request.Signed,
                request.Needs.Select(static need => (need.Name, need.IsGroup, need.Publish, need.Subscribe))
            );
    }
}
