using System.Text.Json;
using RocketAspire.Containers.Tests.Publishing.Life;

namespace RocketAspire.Containers.Tests.Publishing.Recovery;

/// <summary><c>rocketmq recover</c> with the published scripts, on hosts that run our own nodes.</summary>
public sealed class EngineRecoveryTests
{
    private const int Count = 1500;

    [Fact]
    public async Task Both_hosts_are_lost_in_turn_and_messages_offsets_and_accounts_stay()
    {
        await using var site = new EngineHosts(new("recovery-engine"));
        await site.AddAsync();
        var (first, second, spare) = (site.Hosts.Addresses[0], site.Hosts.Addresses[1], site.Hosts.Addresses[2]);
        var user = new Operator(site, "--publish", "hosts");
        await user.StartOnAsync([first, second]);
        await user.AdministerAsync("account create by-hand --secret secret-of-the-test");
        await user.AdministerAsync("topic create Orders --queues 2");
        await user.AdministerAsync("group create Audit");
        await user.AdministerAsync($"message send Orders {new string('x', 3500)} --count {Count}");
        await user.AdministerAsync("offset reset Audit Orders --to end");
        await user.AdministerAsync("message send Orders unread --count 10");
        await user.VerifyAsync();
        var before = await ProgressAsync(user);

        user.Publish("--replace-host", $"{first}={spare}");
        await site.InstallAsync();
        await AssertRefusedAsync($"the replaced host {first} still answers", "recover", spare, "--yes");
        await AssertRefusedAsync($"the replaced host {first} still answers", "restart");
        await site.LoseAsync(first);
        Assert.Equal(0, (await user.TryAsync("recover", spare, "--dry-run")).Code);
        Assert.Empty(Directory.GetFileSystemEntries(site.Hosts[spare + "/data/rocketmq"]));
        Assert.Contains($"if {first} returns", await user.RecoverAsync(spare));

        await site.LoseAsync(second);
        await site.InstallAsync();
        Assert.Contains("may be missing: messages that the lost broker-b has acknowledged alone", await user.RecoverAsync(second));
        Assert.DoesNotContain("rebuild", await user.RecoverAsync(second));

        Assert.Equal(before, await ProgressAsync(user));
        Assert.Contains("by-hand", await user.AdministerAsync("account list"));
        var exported = (await user.AdministerAsync("message export Orders")).Split('\n').Where(static line => line.StartsWith('{'));
        Assert.Equal(Count + 10, exported.Distinct().Count());

        async Task AssertRefusedAsync(string reason, string command, params string[] arguments)
        {
            var (code, output) = await user.TryAsync(command, arguments);
            Assert.Contains(reason, output);
            Assert.Equal(1, code);
        }
    }

    private static async Task<List<string>> ProgressAsync(Operator user)
    {
        using var rows = JsonDocument.Parse(await user.AdministerAsync("offset list Audit -o json"));
        var queues = rows.RootElement.EnumerateArray().Where(static row => row.GetProperty("topic").GetString() == "Orders").ToList();
        Assert.Equal(10, queues.Sum(static row => row.GetProperty("backlog").GetInt64()));
        return [.. queues.Select(static row => $"{row.GetProperty("broker")} {row.GetProperty("queue")} {row.GetProperty("offset")}")];
    }
}
