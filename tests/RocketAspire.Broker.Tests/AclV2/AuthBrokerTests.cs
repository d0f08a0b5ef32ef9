using System.Text;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tests.AclV1;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.AclV2;

public sealed class AuthBrokerTests : TemporaryFolderCase
{
    private static readonly AclCredentials Root = new("root", "root's");
    private static readonly AclCredentials Alice = new("alice", "alice's");
    private static readonly AuthOptions On = new() { Authentication = true, Authorization = true, FirstUsers = [Root] };

    [Fact]
    public async Task Who_isnt_known_or_allowed_gets_NO_PERMISSION_with_Apaches_remark()
    {
        await using var broker = await StartAsync(On);
        await MakeAsync(
            broker,
            Alice,
            """[{"resource":"Topic:orders*","actions":["Pub"],"decision":"Allow"},{"resource":"Topic:ordersOld","actions":["All"],"decision":"Deny"}]"""
        );
        Assert.Equal("username cannot be null.", await RefusedAsync(broker, null));
        Assert.Equal("User:bob is not found.", await RefusedAsync(broker, new("bob", "bob's")));
        Assert.Equal("check signature failed.", await RefusedAsync(broker, Alice with { SecretKey = "wrong" }));
        Assert.Equal(
            "User:alice has no permission to access Topic:payments from 127.0.0.1, no matched policies.",
            await RefusedAsync(broker, Alice, "payments")
        );
        Assert.Equal(
            "User:alice has no permission to access Topic:ordersOld from 127.0.0.1, the decision is deny.",
            await RefusedAsync(broker, Alice, "ordersOld")
        );
        Assert.Equal(ResponseCode.Success, (await broker.SendAsync(TestBroker.Header("orders"), [1], broker.ClientOf(Alice))).Code);
        Assert.Equal(ResponseCode.Success, (await broker.SendAsync(TestBroker.Header("payments"), [1], broker.ClientOf(Root))).Code);

        Assert.Equal((0, null), await ChangeAsync(broker, RequestCode.AuthUpdateUser, "username", "alice", """{"userStatus":"disable"}"""));
        Assert.Equal("User:alice is disabled.", await RefusedAsync(broker, Alice));
    }

    [Fact]
    public async Task Users_and_policies_are_there_again_after_a_restart()
    {
        await using (var broker = await StartAsync(On))
        {
            await MakeAsync(
                broker,
                Alice,
                """[{"resource":"Topic:*","actions":["Pub","Sub"],"sourceIps":["127.0.0.1"],"decision":"Allow"}]"""
            );
        }
        await using var again = await StartAsync(On);
        var users = UserInfo.DecodeList((await again.InvokeAsync(RequestCode.AuthListUser, client: again.ClientOf(Root))).Body.Span);
        Assert.Equal([new("alice", "alice's", "Normal", "enable"), new("root", "root's", "Super", "enable")], users);
        var acl = (
            await again.InvokeAsync(
                RequestCode.AuthListAcl,
                new() { { "subjectFilter", "User:al" }, { "resourceFilter", "Topic" } },
                client: again.ClientOf(Root)
            )
        ).Body;
        Assert.Equal(
            """[{"policies":[{"entries":[{"actions":["Pub","Sub"],"decision":"Allow","resource":"Topic:*","sourceIps":["127.0.0.1"]}],"policyType":"Custom"}],"subject":"User:alice"}]""",
            Encoding.UTF8.GetString(acl.Span));
        Assert.Equal(ResponseCode.Success, (await again.SendAsync(TestBroker.Header("orders"), [1], again.ClientOf(Alice))).Code);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
                File.GetUnixFileMode(Folder["store/config/auth"])
            );
        }
    }

    [Fact]
    public async Task Only_super_users_change_super_users()
    {
        await using var broker = await StartAsync(On);
        await MakeAsync(broker, Alice, """[{"resource":"Cluster:*","actions":["All"],"decision":"Allow"}]""");
        Assert.Equal(
            (1, "The super user can only be create by super user"),
            await ChangeAsync(broker, RequestCode.AuthCreateUser, "username", "eve", """{"password":"x","userType":"Super"}""", Alice)
        );
        Assert.Equal(
            (1, "The super user can only be update by super user"),
            await ChangeAsync(broker, RequestCode.AuthUpdateUser, "username", "alice", """{"userType":"Super"}""", Alice)
        );
        Assert.Equal(
            (16, "The super user can only be update by super user"),
            await ChangeAsync(broker, RequestCode.AuthUpdateUser, "username", "root", """{"password":"mine"}""", Alice)
        );
        Assert.Equal(
            (16, "The super user can only be update by super user"),
            await ChangeAsync(broker, RequestCode.AuthDeleteUser, "username", "root", "", Alice)
        );
        Assert.Equal((0, null), await ChangeAsync(broker, RequestCode.AuthCreateUser, "username", "bob", """{"password":"x"}""", Alice));
        Assert.Equal(
            (16, "The user is existed"),
            await ChangeAsync(broker, RequestCode.AuthCreateUser, "username", "bob", """{"password":"x"}""", Alice)
        );
        Assert.Equal((0, null), await ChangeAsync(broker, RequestCode.AuthDeleteUser, "username", "bob", "", Alice));
        var bob = await broker.InvokeAsync(RequestCode.AuthGetUser, new() { { "username", "bob" } }, client: broker.ClientOf(Alice));
        Assert.True(bob.Body.IsEmpty);
    }

    [Fact]
    public async Task A_policy_is_deleted_alone_or_with_all_others()
    {
        await using var broker = await StartAsync(On);
        await MakeAsync(
            broker,
            Alice,
            """[{"resource":"Topic:a","actions":["Pub"],"decision":"Allow"},{"resource":"Topic:b","actions":["Pub"],"decision":"Allow"}]"""
        );
        async Task<(int, string?)> DeleteAsync(string? resource)
        {
            return await broker.InvokeAsync(
                RequestCode.AuthDeleteAcl,
                new() { { "subject", "User:alice" }, { "resource", resource } },
                client: broker.ClientOf(Root)
            ).OutcomeAsync();
        }

        Assert.Equal((0, null), await DeleteAsync("Topic:a"));
        Assert.Equal((16, "The resource type is null."), await DeleteAsync("Topics:b"));
        Assert.Equal(ResponseCode.Success, (await broker.SendAsync(TestBroker.Header("b"), [1], broker.ClientOf(Alice))).Code);
        Assert.Equal((0, null), await DeleteAsync(null));
        Assert.Equal((16, "The acl is not exist."), await DeleteAsync(null));
        Assert.EndsWith("no matched policies.", await RefusedAsync(broker, Alice, "b"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Accounts_of_ACL_1_become_users_once()
    {
        await File.WriteAllTextAsync(Folder["plain_acl.yml"], AclRulesTests.Rules, Ct);
        var options = On with { Migrate = new AclOptions(Folder["plain_acl.yml"], Folder["acl"]) };
        await using var broker = await StartAsync(options);
        var user = new AclCredentials("RocketMQ", "12345678");
        Assert.Equal(ResponseCode.Success, (await broker.SendAsync(TestBroker.Header("topicB"), [1], broker.ClientOf(user))).Code);
        Assert.EndsWith("the decision is deny.", await RefusedAsync(broker, user, "topicA"), StringComparison.Ordinal);
        Assert.EndsWith("the decision is deny.", await RefusedAsync(broker, user, "unheard"), StringComparison.Ordinal);
        Assert.Equal(
            ResponseCode.Success,
            (await broker.SendAsync(TestBroker.Header("topicA"), [1], broker.ClientOf(new("rocketmq2", "a secret")))).Code
        );
        Assert.Equal((0, null), await ChangeAsync(broker, RequestCode.AuthUpdateUser, "username", "RocketMQ", """{"password":"new"}"""));
        await broker.DisposeAsync();
        await using var again = await StartAsync(options);
        Assert.Equal("check signature failed.", await RefusedAsync(again, user, "topicB"));
    }

    [Fact]
    public async Task A_migration_without_a_file_does_not_claim_that_clients_are_refused()
    {
        var logs = new CollectedLogs();
        var auth = On with { Migrate = new AclOptions(Folder["plain_acl.yml"], Folder["acl"]) };
        await using var broker = await TestBroker.StartAsync(options => options with { Auth = auth }, loggerFactory: logs);
        Assert.Equal(ResponseCode.Success, (await broker.SendAsync(TestBroker.Header("a"), [1], broker.ClientOf(Root))).Code);
        Assert.False(logs.Contains(Folder["plain_acl.yml"]), logs.ToString());
    }

    [Fact]
    public async Task Without_ACL_2_its_requests_say_so()
    {
        await using var broker = await TestBroker.StartAsync();
        var answer = await broker.InvokeAsync(RequestCode.AuthListUser);
        Assert.Equal((1, "authenticationEnabled is false at this broker"), answer.Outcome());
    }

    [Fact]
    public async Task A_slave_that_is_a_super_user_follows_its_master()
    {
        await using var master = await StartAsync(On, static options =>
            options with
            {
                Role = BrokerRole.SyncMaster,
                InSyncReplicas = 2,
                TotalReplicas = 2,
            }
        );
        await master.IsFollowedAsync(static slave => slave with { Credentials = Root, Auth = On }, master.ClientOf(Root));
    }

    [Fact]
    public void Settings_are_Apaches()
    {
        var read = Read(
            """
            authenticationEnabled = true
            authenticationMetadataProvider = org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider
            initAuthenticationUser = {"username":"root","password":"root's"}
            innerClientAuthenticationCredentials = {"accessKey":"inner","secretKey":"inner's"}
            authenticationWhitelist = 105, 34
            """,
            out var problem);
        Assert.Null(problem);
        Assert.True(read!.Auth is { Authentication: true, Authorization: false });
        Assert.Equal([Root, new("inner", "inner's")], read.Auth!.FirstUsers);
        Assert.Equal(new("inner", "inner's"), read.Credentials);
        Assert.Equal([34, 105], read.Auth.Unsigned.Order());
        Assert.Null(Read("brokerName = a", out _)!.Auth);
    }

    [Theory]
    [InlineData(
        "initAuthenticationUser = {\"username\":\"secret",
        "initAuthenticationUser: must be JSON, {\"username\":\"…\",\"password\":\"…\"}"
    )]
    [InlineData(
        "innerClientAuthenticationCredentials = {\"accessKey\":\"secret\"}",
        "innerClientAuthenticationCredentials: must be JSON with accessKey and secretKey"
    )]
    [InlineData("authorizationWhitelist = send", "authorizationWhitelist: 'send' is not a request code")]
    [InlineData(
        "authorizationProvider = com.example.Ours",
        "authorizationProvider: com.example.Ours can't be loaded: there are only Apache's own classes of org.apache.rocketmq.auth.*"
    )]
    public void A_wrong_setting_ends_the_start_without_telling_a_secret(string line, string expected)
    {
        Assert.Null(Read("authenticationEnabled = true\n" + line, out var problem));
        Assert.Equal(expected, problem);
    }

    [Fact]
    public async Task Settings_are_told_without_secrets()
    {
        var file = PropertiesFile.Parse(
            "authenticationEnabled=true\ninitAuthenticationUser={\"password\":\"hidden\"}\ninnerClientAuthenticationCredentials={\"secretKey\":\"hidden\"}\n"
        );
        await using var broker = await TestBroker.StartAsync(options => options with { File = file });
        var told = Encoding.UTF8.GetString((await broker.InvokeAsync(RequestCode.GetBrokerConfig)).Body.Span);
        Assert.Contains("authenticationEnabled=true", told, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", told, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, ResponseCode.NoPermission)]
    [InlineData("5.5", ResponseCode.TopicNotExist)]
    public async Task On_5_5_a_pop_of_lite_topics_needs_no_permission(string? release, int code)
    {
        await using var broker = await StartAsync(On, options => options with { BehaveLike = ImitatedRelease.Find(release) });
        await MakeAsync(broker, Alice, """[{"resource":"Topic:orders","actions":["Pub"],"decision":"Allow"}]""");
        var consumer = new Lite.LiteConsumer(broker) { Client = broker.ClientOf(Alice) };

        await Eventually.TrueAsync("the broker to take pops", async () => (await consumer.PopAsync()).Code != ResponseCode.SystemBusy);

        Assert.Equal(code, (await consumer.PopAsync()).Code);
    }

    private static BrokerOptions? Read(string text, out string? problem) =>
        BrokerOptionsReader.Read(BrokerSettings.Read(PropertiesFile.Parse(text), out _), null, null, out problem);

    private async Task<string?> RefusedAsync(TestBroker broker, AclCredentials? who, string topic = "orders")
    {
        var answer = await broker.SendAsync(TestBroker.Header(topic), [1], who is null ? null : broker.ClientOf(who));
        Assert.Equal(ResponseCode.NoPermission, answer.Code);
        return answer.Remark;
    }

    private async Task MakeAsync(TestBroker broker, AclCredentials user, string entries)
    {
        Assert.Equal(
            (0, null),
            await ChangeAsync(broker, RequestCode.AuthCreateUser, "username", user.AccessKey, $$"""{"password":"{{user.SecretKey}}"}""")
        );
        Assert.Equal(
            (0, null),
            await ChangeAsync(
                broker,
                RequestCode.AuthCreateAcl,
                "subject",
                "User:" + user.AccessKey,
                $$"""{"policies":[{"entries":{{entries}}}]}"""
            )
        );
    }

    private async Task<(int Code, string? Remark)> ChangeAsync(
        TestBroker broker,
        int code,
        string field,
        string value,
        string body,
        AclCredentials? who = null
    )
    {
        var client = broker.ClientOf(who ?? Root);
        return await broker.InvokeAsync(code, new() { { field, value } }, Encoding.UTF8.GetBytes(body), client).OutcomeAsync();
    }

    private async Task<TestBroker> StartAsync(AuthOptions auth, Func<BrokerOptions, BrokerOptions>? change = null)
    {
        return await TestBroker.StartAsync(options => (change?.Invoke(options) ?? options) with { Auth = auth }, Folder);
    }
}
