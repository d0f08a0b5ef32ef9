using RocketAspire.Client;
using RocketAspire.Console.Changes;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The form of a user of ACL 2.0 changes only what its operator has changed, as a whole or not at all.</summary>
public sealed class UserChangeTests : IAsyncLifetime
{
    private EmbeddedCluster _cluster = null!;
    private ConsoleServices _console = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await EmbeddedCluster.StartWithAsync(AclUserTests.Settings, "broker-a", "broker-b");
        _console = await ConsoleServices.StartAsync(_cluster.NameServers, account: new(AclUserTests.Account[1], AclUserTests.Account[3]));
        await _console.Users.Save(new(null, User("shop", "Topic:Orders=Pub", "Topic:Ledger=Sub"), "the-shops-secret")).SaveAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _console.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_form_does_not_give_back_what_another_operator_has_revoked()
    {
        var opened = await ReadAsync("shop");
        await _console.Users.Save(new(opened, User("shop", "Topic:Orders=Pub") with { IsDisabled = true })).SaveAsync();
        var late = _console.Users.Save(new(opened, User("shop", "Topic:Orders=Pub", "Topic:Ledger=Sub", "Topic:Mail=Pub")));

        Assert.Contains("Someone has changed", await late.StopAsync(), StringComparison.Ordinal);
        await late.SaveAsync();

        Assert.Equal(
            "normal, disabled, policies [Topic:Mail=Pub Topic:Orders=Pub], default []", AuditText.Describe(await ReadAsync("shop")));
    }

    [Fact]
    public async Task A_name_in_another_letter_case_is_another_resource()
    {
        await _console.Users.Save(new(await ReadAsync("shop"), User("shop", "Topic:orders=Pub"))).SaveAsync();

        Assert.Equal("Topic:orders", Assert.Single((await ReadAsync("shop")).Custom).Resource);
    }

    [Theory]
    [InlineData("Topic:Orders=Pub", "Topic:Orders=Sub")]
    [InlineData("Topic:Orders=Pub @10.0.0.*")]
    [InlineData("Topic:Orders=Pub @10.1")]
    [InlineData("Topic:Orders=Pub @10.0.0.0/33")]
    public async Task A_wrong_form_writes_nothing(params string[] lines)
    {
        var opened = await ReadAsync("shop");

        var wrong = User("shop", lines) with { IsDisabled = true };
        await Assert.ThrowsAsync<OperationException>(_console.Users.Save(new(opened, wrong)).SaveAsync);
        await Assert.ThrowsAsync<OperationException>(_console.Users.Save(new(null, User("new", lines), "a-new-secret")).SaveAsync);

        Assert.Equal(AuditText.Describe(opened), AuditText.Describe(await ReadAsync("shop")));
        Assert.Equal(["root", "shop"], (await UsersAsync()).Select(static one => one.Name));
    }

    [Fact]
    public async Task A_change_that_may_lock_out_the_console_or_the_nodes_warns_first()
    {
        await _console.Users.Save(new(null, User("nodes") with { IsSuper = true }, "the-nodes-secret")).SaveAsync();
        var (root, nodes) = (await ReadAsync("root"), await ReadAsync("nodes"));

        var own = await _console.Users.Save(new(root, root, "another-secret")).StopAsync();
        var other = await _console.Users.Save(new(nodes, nodes with { IsDisabled = true })).StopAsync();

        Assert.Contains("refuse the console too", own, StringComparison.Ordinal);
        Assert.Contains("brokers or proxies sign with this super user", other, StringComparison.Ordinal);
        Assert.DoesNotContain("plain_acl.yml", AclRefusal.Of("User:nodes is disabled.")!.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unchanged_form_brings_a_revocation_to_the_broker_that_has_missed_it()
    {
        await StopSecondBrokerAsync();
        var opened = await ReadAsync("shop");
        var revoked = User("shop", "Topic:Orders=Pub") with { IsDisabled = true };
        var change = _console.Users.Save(new(opened, revoked));
        Assert.Contains("Repeat it when these are back: broker-b", await change.StopAsync(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<RocketMQPartialChangeException>(change.TryApplyAsync);
        Assert.Null(change.Preview);
        await StartSecondBrokerAsync();
        await Eventually.TrueAsync("both brokers", async () => await ReadAsync("shop") is { On.Count: 2, Differs: true });
        var shown = await ReadAsync("shop");

        var warnings = (await _console.Users.Save(new(shown, shown)).ConfirmAsync()).Warnings;

        Assert.Contains("All of them get these settings", Assert.Single(warnings), StringComparison.Ordinal);
        var now = await ReadAsync("shop");
        Assert.Equal((false, AuditText.Describe(revoked)), (now.Differs, AuditText.Describe(now)));
    }

    [Fact]
    public async Task A_form_with_the_password_creates_the_user_on_the_broker_that_has_missed_it()
    {
        await StopSecondBrokerAsync();
        await Assert.ThrowsAsync<RocketMQPartialChangeException>(
            _console.Users.Save(new(null, User("mail", "Topic:Mail=Pub"), "the-mails-secret")).ConfirmAsync);
        await StartSecondBrokerAsync();
        await Eventually.TrueAsync("both brokers", async () => await ReadAsync("mail") is { Differs: true });
        var shown = await ReadAsync("mail");

        var refusal = await Assert.ThrowsAsync<OperationException>(_console.Users.Save(new(shown, shown)).PreviewAsync);
        await _console.Users.Save(new(shown, shown, "the-mails-secret")).ConfirmAsync();

        Assert.Contains("enter the password", refusal.Message, StringComparison.Ordinal);
        Assert.True(await ReadAsync("mail") is { On.Count: 2, Differs: false, Custom.Count: 1 });
    }

    /// <summary>Reads pass over a node for a while after it has failed to answer.</summary>
    private async Task StartSecondBrokerAsync()
    {
        await _cluster.StartBrokerAsync("broker-b");
        await Eventually.TrueAsync("a poll without gaps", () => _console.Poller.Current is { IsCurrent: true, IsPartial: false });
        await Eventually.TrueAsync("both answers", async () =>
            await AccountOps.FromNodesAsync(_console.Gateway.Context, Task.FromResult) is [_, _]);
    }

    private async Task StopSecondBrokerAsync()
    {
        await _cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the end of broker-b", async () => await _cluster.Admin.Brokers.ListAsync() is [_]);
        await Eventually.TrueAsync("the poll that misses it", () => _console.Poller.Current.IsPartial);
    }

    private static UserRow User(string name, params string[] lines) =>
        new(name, false, false, [.. lines.Select(PolicyLine.Parse).OfType<PolicyEntryInfo>()], [], []);

    private async Task<IReadOnlyList<UserRow>> UsersAsync() =>
        (await AclOverview.ReadAsync(_console.Gateway, _console.Poller.Current.Nodes)).Users;

    private async Task<UserRow> ReadAsync(string name) => (await UsersAsync()).Single(one => one.Name == name);
}
