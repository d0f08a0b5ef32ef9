using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.OutboxCrash.Service;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests.Crashes;

/// <summary>
/// Three processes place orders, pack a parcel for each and write a notice for each parcel. Meanwhile they are killed and paused, the
/// broker is killed, the database crashes, and answers to commits are lost.
/// </summary>
/// <remarks>In the end, each committed order must have exactly one parcel and one notice, and a rolled-back order none.</remarks>
internal sealed class CrashRun(PostgreSqlServer server)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    // Twice the lease of the shop's relays.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    public required int Orders { get; init; }

    public required int Rounds { get; init; }

    /// <summary>The pause of each of the twelve customers between two orders.</summary>
    public required int PauseMs { get; init; }

    public async Task RunAsync(string database, string nameServers, Func<Task> restartBroker)
    {
        var committed = Enumerable.Range(0, Orders * 2).Where(Seller.Commits).Take(Orders).ToList();
        await using var db = Open(database);
        await db.Database.EnsureCreatedAsync(Ct);
        await using var connection = new RocketMQConnection(new RocketMQClientOptions { NameServers = [nameServers] });
        var admin = new RocketMQAdmin(connection);
        foreach (var topic in (string[])["Sales", "Packings"])
        {
            await admin.Topics.CreateOrUpdateAsync(new() { TopicName = topic, ReadQueueNums = 6, WriteQueueNums = 6 },
                cancellationToken: Ct);
        }

        var address = new NpgsqlConnectionStringBuilder(database) { MaxPoolSize = 25, SslMode = SslMode.Disable };
        using var link = new LossyDatabaseLink(address.Port, every: 47);
        address.Port = link.Port;
        using var shops = new ShopProcesses(
            $"--ConnectionStrings:shop={address}", $"--ConnectionStrings:rocketmq={nameServers}", $"--last={committed[^1]}",
            $"--pauseMs={PauseMs}");
        try
        {
            for (var i = 0; i < Seller.Instances; i++) shops.Restart(i);
            await InjectFaultsAsync(db, shops, restartBroker);
            await UntilAsync(shops, "all effects", async () =>
                await db.Notices.Select(static notice => notice.SaleId).Distinct().CountAsync(Ct) >= Orders
                && !await db.Set<OutboxRow>().AnyAsync(Ct)
                && (await admin.Groups.GetProgressAsync("packers", cancellationToken: Ct)).Backlog == 0
                && (await admin.Groups.GetProgressAsync("notifiers", cancellationToken: Ct)).Backlog == 0);
        }
        catch (TimeoutException e)
        {
            Assert.Fail($"{e.Message}\n{await db.Sales.CountAsync(Ct)} orders, {await db.Packings.CountAsync(Ct)} parcels, "
                + $"{await db.Notices.CountAsync(Ct)} notices, {await db.Set<OutboxRow>().CountAsync(Ct)} unsent\n{shops.LogTail}");
        }

        Assert.Equal(committed, (await db.Sales.Select(static sale => sale.Id).ToListAsync(Ct)).Order());
        Assert.Equal(committed, (await db.Packings.Select(static packing => packing.SaleId).ToListAsync(Ct)).Order());
        Assert.Equal(committed, (await db.Notices.Select(static notice => notice.SaleId).ToListAsync(Ct)).Order());
        Assert.True(link.LostAnswers > 0, "no answer to a commit was lost");
        var messages = await CheckOrderAsync(nameServers, committed, admin);
        TestContext.Current.SendDiagnosticMessage($"{Orders} orders, {messages - Orders} sent again, {link.LostAnswers} answers lost");
    }

    private static SalesDb Open(string database) =>
        new(new DbContextOptionsBuilder<SalesDb>().UseNpgsql(database + ";Pooling=false").Options);

    /// <summary>Reads the topic, and checks the order of the first copies for each customer. Returns the number of messages.</summary>
    private static async Task<int> CheckOrderAsync(string nameServers, List<int> committed, RocketMQAdmin admin)
    {
        var total = (await admin.Topics.GetStatusAsync("Sales", Ct)).Sum(static queue => queue.Value.MaxOffset);
        var read = new ConcurrentDictionary<(int Queue, long Offset), (string Customer, int Id)>();
        var options = new RocketMQConsumerOptions
        {
            NameServers = nameServers,
            Group = "auditors",
            Subscriptions = [TopicSubscription.Tags("Sales")],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        await using var auditor = await RocketMQConsumer.StartAsync(
            options,
            (message, _) =>
            {
                read[(message.Queue.QueueId, message.QueueOffset)] = (message.ShardingKey!, message.Read<Sold>().Id);
                return new ValueTask<ConsumeResult>(ConsumeResult.Success);
            },
            Ct);
        await Eventually.TrueAsync("all messages of the topic", () => read.Count >= total, Limit);
        var firsts = read.OrderBy(static one => one.Key).Select(static one => one.Value).Distinct().ToList();
        Assert.Equal(committed, firsts.Select(static one => one.Id).Order());
        Assert.All(firsts.GroupBy(static one => one.Customer, static one => one.Id), static ids => Assert.Equal(ids.Order(), ids));
        return read.Count;
    }

    /// <summary>Spreads the faults over the parcels, so that each of them meets running work.</summary>
    private async Task InjectFaultsAsync(SalesDb db, ShopProcesses shops, Func<Task> restartBroker)
    {
        const int Kinds = 4;
        for (var step = 0; step < Rounds * Kinds; step++)
        {
            var (due, instance) = (Orders * (step + 1) / ((Rounds * Kinds) + 2), step % Seller.Instances);
            await UntilAsync(shops, $"{due} parcels", async () => await db.Packings.CountAsync(Ct) >= due);
            if (step % Kinds == 0) await PauseSenderAsync(db, shops);
            else if (step % Kinds == 1) await restartBroker();
            else if (step % Kinds == 2) await server.CrashAsync();
            else shops.Restart(instance);
        }
    }

    /// <summary>Pauses an instance at a moment at which it has the lease, which then stays unchanged.</summary>
    private static Task PauseSenderAsync(SalesDb db, ShopProcesses shops)
    {
        var (leases, tries) = (db.Set<OutboxLeaseRow>().Where(static row => row.Owner != null).Select(static row => row.Version), 0);
        return UntilAsync(shops, "a pause of the instance that sends", async () =>
        {
            var process = shops[tries++ % Seller.Instances];
            process.Pause();
            try
            {
                if (await leases.ToListAsync(Ct) is not [var version]) return false;
                await Task.Delay(TimeSpan.FromMilliseconds(300), Ct);
                if (await leases.ToListAsync(Ct) is not [var later] || later != version) return false;
                await Task.Delay(Pause, Ct);
                return true;
            }
            finally
            {
                process.Resume();
            }
        });
    }

    private static Task UntilAsync(ShopProcesses shops, string what, Func<Task<bool>> condition) => Eventually.TrueAsync(
        what,
        async () =>
        {
            shops.AssertRunning();
            await Task.Delay(TimeSpan.FromMilliseconds(100), Ct);
            return await condition();
        },
        Limit);
}
