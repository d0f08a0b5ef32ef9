using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;
using Status = RocketAspire.Proxy.V2.Status;

namespace RocketAspire.Proxy.Tests;

/// <summary>A proxy with accounts, before brokers that want them too.</summary>
public sealed class AccessTests : IAsyncLifetime
{
    private const string Secret = "12345678";
    private readonly TemporaryFolder _folder = new();
    private AclV1Accounts _accounts = null!;
    private ProxyCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        var path = Path.Combine(_folder.Path, "conf", "plain_acl.yml");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, $"""
            globalWhiteRemoteAddresses: []
            accounts:
              - accessKey: operator
                secretKey: {Secret}
                admin: true
              - accessKey: AppUser
                secretKey: {Secret}
                admin: false
                defaultTopicPerm: DENY
                defaultGroupPerm: DENY
                topicPerms: [Open=PUB|SUB, ReadOnly=SUB]
                groupPerms: [Friends=SUB]
            """,
            Ct
        );
        _accounts = AclV1Accounts.Open(
            new AclOptions(path, Path.Combine(_folder.Path, "conf", "acl")),
            TimeProvider.System,
            NullLoggerFactory.Instance
        );
        var operatorAccount = new AclCredentials("operator", Secret);
        _cluster = await ProxyCluster.StartAsync(brokers: 1, $"aclEnable=true\nrocketmqHome={_folder.AsSetting()}", options =>
            options with
            {
                Credentials = operatorAccount,
                Access = new PlainRules(_accounts),
            }
        );
        foreach (var topic in new[] { "Open", "ReadOnly", "Closed" }) await _cluster.TopicAsync(name: topic);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _accounts.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_signed_call_is_served_under_the_accounts_own_rights()
    {
        using var user = Client("AppUser", Secret);
        await user.SentAsync(Caller.Text("Open", "allowed"));
        var got = Assert.Single(await user.ReceivedAsync("Open", "Friends", 1));
        await user.AckedAsync("Open", "Friends", got.SystemProperties);

        // Who may send or receive may ask for the route.
        Assert.Equal(Code.Ok, (await user.RouteAsync("ReadOnly")).Status.Code);
        Refused("No default permission for topic:ReadOnly", (await user.SendAsync(Caller.Text("ReadOnly", "no"))).Status);
        Refused("No default permission for topic:Closed", (await user.RouteAsync("Closed")).Status);
        Refused("No default permission for group:Strangers", (await user.ReceiveAsync(Caller.Receive("Open", "Strangers"))).Status);
        Refused("No default permission for topic:Closed", (await user.AckAsync("Closed", "Friends", ("x", "y"))).Status);
        Refused("No default permission for group:Strangers", await user.HeartbeatAsync(ClientType.SimpleConsumer, "Strangers"));
    }

    [Fact]
    public async Task Who_is_not_known_or_signs_wrongly_is_UNAUTHORIZED()
    {
        using var nobody = new Caller(_cluster.Proxy);
        Refused("No accessKey is configured", (await nobody.SendAsync(Caller.Text("Open", "no"))).Status);
        using var unknown = Client("stranger", Secret);
        Refused("No acl config for stranger", (await unknown.SendAsync(Caller.Text("Open", "no"))).Status);
        using var wrong = Client("AppUser", "wrong secret");
        Refused("Check signature failed for accessKey=AppUser", (await wrong.SendAsync(Caller.Text("Open", "no"))).Status);
        foreach (
            var header in new[]
            {
                "MQv2-HMAC-SHA1",
                "MQv2-HMAC-SHA1 Credential",
                "MQv2-HMAC-SHA1 Credential=AppUser, Signature=xyz",
                "MQv2-HMAC-SHA1 Credential=AppUser",
                "MQv2-HMAC-SHA1 Credential=AppUser, Signature=",
            }
        )
        {
            using var broken = new Caller(_cluster.Proxy)
            {
                Sign = headers => [.. headers, new("authorization", header), new("x-mq-date-time", "now")],
            };
            Assert.Equal(Code.Unauthorized, (await broken.SendAsync(Caller.Text("Open", "no"))).Status.Code);
        }

        using var timeless = new Caller(_cluster.Proxy)
        {
            Sign = static headers => [.. headers, new("authorization", "MQv2-HMAC-SHA1 Credential=AppUser, Signature=00")],
        };
        Refused("datetime is null.", (await timeless.SendAsync(Caller.Text("Open", "no"))).Status);
    }

    [Fact]
    public async Task A_telemetry_stream_that_names_what_is_forbidden_is_told_so_and_ends()
    {
        using var user = Client("AppUser", Secret);
        var (refused, answer) = await user.TellAsync(Caller.Producer("Open", "Closed"));
        Refused("No default permission for topic:Closed", answer.Status);
        var end = await Assert.ThrowsAsync<RpcException>(() => refused.ResponseStream.MoveNext(Ct));
        Assert.Equal((StatusCode.PermissionDenied, "No default permission for topic:Closed"), (end.StatusCode, end.Status.Detail));
        var (stream, welcome) = await user.TellAsync(Caller.Consumer("Friends", "Open"));
        Assert.Equal(Code.Ok, welcome.Status.Code);
        await stream.RequestStream.CompleteAsync();
        refused.Dispose();
        stream.Dispose();
    }

    [Fact]
    public async Task A_producer_keeps_its_telemetry_stream_after_a_forbidden_send()
    {
        using var user = Client("AppUser", Secret);
        using var stream = (await user.TellAsync(Caller.Producer("Open"))).Stream;
        Refused("No default permission for topic:Closed", (await user.SendAsync(Caller.Text("Closed", "no"))).Status);

        // From now on the official clients name that topic in their settings.
        await stream.RequestStream.WriteAsync(new() { Settings = Caller.Producer("Open", "Closed") }, Ct);
        Assert.True(await stream.ResponseStream.MoveNext(Ct));
        Assert.Equal(Code.Ok, stream.ResponseStream.Current.Status.Code);
        Assert.Equal("Open", Assert.Single(stream.ResponseStream.Current.Settings.Publishing.Topics).Name);
        Refused("No default permission for topic:Closed", (await user.SendAsync(Caller.Text("Closed", "no"))).Status);
        using var wrongSecret = Client("AppUser", "87654321");
        Assert.Equal(Code.Unauthorized, await TellAsync(wrongSecret));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("5.3")]
    public async Task An_unknown_producer_with_a_forbidden_topic_is_refused_once_and_as_Apaches_proxy_always(string? release)
    {
        var proxy = await _cluster.StartProxyAsync(options => options with
        {
            Credentials = new("operator", Secret),
            Access = new PlainRules(_accounts),
            BehaveLike = release is null ? null : ImitatedRelease.Find(release),
        });
        using var user = new Caller(proxy) { Sign = static headers => Caller.Signed(headers, "AppUser", Secret) };
        Assert.Equal(Code.Unauthorized, await TellAsync(user));
        Assert.Equal(release is null ? Code.Ok : Code.Unauthorized, await TellAsync(user));
    }

    private static async Task<Code> TellAsync(Caller producer)
    {
        var (stream, answer) = await producer.TellAsync(Caller.Producer("Open", "Closed"));
        stream.Dispose();
        return answer.Status.Code;
    }

    [Fact]
    public async Task A_proxy_whose_own_account_a_broker_refuses_says_FORBIDDEN_with_the_brokers_words()
    {
        var proxy = await _cluster.StartProxyAsync(static options =>
            options with
            {
                Credentials = new AclCredentials("AppUser", "not this one"),
            }
        );
        using var caller = new Caller(proxy);
        var status = (await caller.SendAsync(Caller.Text("Open", "no"))).Status;
        Assert.Equal(Code.Forbidden, status.Code);
    }

    private Caller Client(string accessKey, string secretKey) =>
        new(_cluster.Proxy) { Sign = headers => Caller.Signed(headers, accessKey, secretKey) };

    private static void Refused(string message, Status status) => Assert.Equal((Code.Unauthorized, message), (status.Code, status.Message));

    [Fact]
    public async Task The_remoting_port_checks_the_signature_of_each_request()
    {
        await using var anonymous = new RemotingCaller(_cluster.Proxy);
        await using var mistyped = new RemotingCaller(_cluster.Proxy, new() { Credentials = new("AppUser", "87654321") });
        await using var user = new RemotingCaller(_cluster.Proxy, new() { Credentials = new("AppUser", Secret) });
        foreach (var refused in new[] { anonymous, mistyped })
        {
            Assert.Equal(ResponseCode.SystemError, (await refused.RouteAsync("Open")).Code);
            Assert.Equal(ResponseCode.SystemError, (await refused.SendAsync("Open", "a")).Code);
        }

        Assert.Equal(0, await user.MaxOffsetAsync("Open"));
        Assert.Equal(ResponseCode.Success, (await user.SendAsync("Open", "a")).Code);
    }

    [Fact]
    public async Task The_remoting_port_checks_the_rights_of_the_client_and_signs_with_its_own_account()
    {
        await using var user = new RemotingCaller(_cluster.Proxy, new() { Credentials = new("AppUser", Secret) });
        RemotingCommand[] refused =
        [
            await user.RouteAsync("Closed"),
            await user.SendAsync("ReadOnly", "a"),
            await user.SendAsync("%RETRY%Strangers", "a"),
            await user.JoinAsync("Strangers", "Open"),
            await user.JoinAsync("Friends", "Closed"),
            await user.PullAsync(RemotingCaller.Pull("Closed", "Friends")),
            await user.PullAsync(RemotingCaller.Pull("Open", "Strangers")),
        ];
        Assert.All(refused, static answer => Assert.Contains("permission", answer.Remark, StringComparison.OrdinalIgnoreCase));

        Assert.Equal(ResponseCode.Success, (await user.JoinAsync("Friends", "ReadOnly")).Code);
        // The proxy adds the subscription, so the client's signature no longer fits the request.
        Assert.Equal(ResponseCode.PullNotFound, (await user.PullAsync(new() { Topic = "ReadOnly", ConsumerGroup = "Friends" })).Code);
    }

    private sealed class PlainRules(AclV1Accounts accounts) : IAccessRules
    {
        public ValueTask<string?> RefuseAsync(AccessRequest request, CancellationToken cancellationToken) =>
            new(
                accounts.Refuse(
                    request.AccessKey,
                    request.Remote,
                    request.Signature,
                    request.Signed,
                    request.Needs.Select(static need => (need.Name, need.IsGroup, need.Publish, need.Subscribe))
                )
            );
    }
}
