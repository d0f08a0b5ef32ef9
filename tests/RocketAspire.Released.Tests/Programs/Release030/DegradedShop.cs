using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release030;

/// <summary>Two masters with slaves, a topic with one message, and a group. One node has stopped since.</summary>
internal sealed class DegradedShop(RocketMQTestServer rocketmq, RocketMQTestServer? spare) : IAsyncDisposable
{
    public const string NameServer = "name server";

    public static readonly TopicConfig Orders = new() { TopicName = "Orders", ReadQueueNums = 4, WriteQueueNums = 4 };
    public static readonly SubscriptionGroupConfig Billing = new() { GroupName = "billing", RetryMaxTimes = 5 };

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The stopped name server comes first. It belongs to a second test server, which keeps its port reserved.</summary>
    public string[] NameServers => spare is null ? [rocketmq.ConnectionString] : [spare.ConnectionString, rocketmq.ConnectionString];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public static async Task<DegradedShop> StartAsync(string dead)
    {
        var rocketmq = await RocketMQTestServer.StartAsync(new() { Masters = 2, SlavesPerMaster = 1, WaitTimeout = Patience }, Ct);
        var spare = dead == NameServer ? await RocketMQTestServer.StartAsync(new(), Ct) : null;
        var shop = new DegradedShop(rocketmq, spare);
        try
        {
            await shop.FillAsync();
            await (spare?.NameServer.StopAsync() ?? shop.KillAsync(dead));
            return shop;
        }
        catch
        {
            await shop.DisposeAsync();
            throw;
        }
    }

    public RocketMQConnection Connect() => new(new() { NameServers = NameServers, RequestTimeout = Patience });

    public async ValueTask DisposeAsync()
    {
        await rocketmq.DisposeAsync();
        if (spare is not null) await spare.DisposeAsync();
    }

    private async Task FillAsync()
    {
        var admin = rocketmq.Admin;
        await admin.Topics.CreateOrUpdateAsync(Orders, null, Ct);
        await admin.Groups.CreateOrUpdateAsync(Billing, null, Ct);
        await rocketmq.SendAsync(new("Orders", "lamp"u8.ToArray()) { Keys = ["order-7"] }, Ct);
        await UntilAsync(() => SlaveHasAsync(RequestCode.GetAllTopicConfig, "Orders"));
        await UntilAsync(() => SlaveHasAsync(RequestCode.GetAllSubscriptiongroupConfig, "billing"));
    }

    private async Task<bool> SlaveHasAsync(int table, string name)
    {
        await using var connection = Connect();
        var answer = await connection.AskAsync(Broker("broker-a-s").Address, RemotingCommand.CreateRequest(table), Ct);
        return Encoding.UTF8.GetString(answer.Body.Span).Contains(name, StringComparison.Ordinal);
    }

    private async Task KillAsync(string name)
    {
        await Broker(name).KillAsync();
        await UntilAsync(async () => (await rocketmq.Admin.Brokers.ListAsync(Ct)).Count == 3);
    }

    private RocketMQTestBroker Broker(string name) => rocketmq.Brokers.Single(one => one.Name == name);

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await condition()) await Task.Delay(50, limit.Token);
    }
}
