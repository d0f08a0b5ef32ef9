using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Headers;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>Changes of the accounts of ACL 1.0.</summary>
public sealed class AccountChangeTests : TemporaryFolderCase
{
    private const string Secret = "the-shops-secret";

    private static readonly AclCredentials Owner = new("cluster-owner", "the-owners-secret");
    private static readonly AclAccountInfo Shop = new("the-shop") { TopicPerms = ["orders=PUB"], GroupPerms = ["billing=SUB"] };

    [Fact]
    public async Task A_form_does_not_give_back_the_last_permission_that_another_operator_has_revoked()
    {
        await using var cluster = await StartAsync("");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers, account: Owner);
        await console.Accounts.Create(Shop, Secret).SaveAsync();
        var opened = await ReadAsync();
        await console.Accounts.Update(opened, opened with { TopicPerms = [] }, Secret).SaveAsync();
        var late = console.Accounts.Update(opened, opened with { GroupPerms = ["billing=SUB", "mail=SUB"] }, Secret);

        Assert.Contains("Someone has changed", await late.StopAsync(), StringComparison.Ordinal);
        await late.SaveAsync();

        Assert.Equal("user, topics DENY [], groups DENY [billing=SUB mail=SUB]", AccountRules.RightsOf(await ReadAsync()));

        async Task<AclAccountInfo> ReadAsync() =>
            (await console.Gateway.Admin.Acl.GetAsync(cluster.Address(), Ct))!.Accounts
                .Single(static one => one.AccessKey == Shop.AccessKey);
    }

    [Fact]
    public async Task Brokers_that_hide_their_accounts_change_one_by_name_and_show_no_empty_list()
    {
        await using var cluster = await StartAsync("behaveLike=4.9");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers, account: Owner);
        await console.Accounts.Create(Shop, Secret).SaveAsync();
        var change = console.Accounts.Update(new(Shop.AccessKey), Shop, "a-better-secret");

        Assert.Contains("replace all of them", await change.StopAsync(), StringComparison.Ordinal);
        await change.SaveAsync();
        var list = await console.Accounts.SetWhiteAddresses(["192.0.2.1"]).ConfirmAsync();

        Assert.Equal(SignInAnswer.WrongSecret, await SignIn.TryAsync(console.Gateway.Context, cluster.Address(), Shop.AccessKey, Secret));
        Assert.Contains("Old value: These brokers don't show the list.", list.Lines);
        Assert.True((await AclOverview.ReadAsync(console.Gateway, console.Poller.Current.Nodes)).HidesAccounts);
    }

    [Fact]
    public async Task Brokers_that_share_their_file_all_take_a_change()
    {
        var options = new RocketMQTestServerOptions { Masters = 2, Accounts = [new("someone", Secret)], AclVersion = 1 };
        await using var server = await RocketMQTestServer.StartAsync(options, Ct);
        var administrator = server.Admin.Calls.Connection.Options.Credentials;
        await using var console = await ConsoleServices.StartAsync(server.ConnectionString, account: administrator);

        await console.Accounts.Create(Shop, Secret).SaveAsync();

        Assert.Null(Assert.Single(console.Audit.Entries).Problem);
    }

    [Fact]
    public async Task A_change_tells_of_the_permission_that_only_one_broker_still_has()
    {
        await using var first = await StartAsync("", "broker-a");
        await using var second = await StartAsync("", "broker-b");
        foreach (var (cluster, permission) in new[] { (first, "orders=PUB"), (second, "orders=DENY") })
        {
            await using var own = await ConsoleServices.StartAsync(cluster.NameServers, account: Owner);
            await own.Accounts.Create(Shop with { TopicPerms = [permission] }, Secret).SaveAsync();
        }

        await using var both = await ConsoleServices.StartAsync($"{first.NameServers};{second.NameServers}", account: Owner);
        List<string> notes = [];
        var request = new CreateAccessConfigRequestHeader { AccessKey = Shop.AccessKey, SecretKey = Secret, TopicPerms = "orders=PUB" };
        await AccountOps.SaveAccountAsync(both.Gateway.Context with { Note = notes.Add }, Shop.AccessKey, isNew: false, _ => request);

        Assert.Contains("get these permissions: user, topics DENY [orders=PUB]", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_secret_of_the_consoles_account_warns_first()
    {
        await using var cluster = await StartAsync("");
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers, account: Owner);
        var owner = new AclAccountInfo(Owner.AccessKey) { Admin = true };

        var warning = await console.Accounts.Update(owner, owner, "another-secret").StopAsync();

        Assert.Contains("refuse the console too", warning, StringComparison.Ordinal);
    }

    private async Task<EmbeddedCluster> StartAsync(string settings, string broker = "broker-a")
    {
        Directory.CreateDirectory(Folder[$"{broker}/conf"]);
        var accounts = $"accounts:\n  - accessKey: {Owner.AccessKey}\n    secretKey: {Owner.SecretKey}\n    admin: true\n";
        await File.WriteAllTextAsync(Folder[$"{broker}/conf/plain_acl.yml"], accounts, Ct);
        return await EmbeddedCluster.StartWithAsync($"aclEnable=true\nrocketmqHome={Folder.AsSetting()}/{broker}\n{settings}", broker);
    }
}
