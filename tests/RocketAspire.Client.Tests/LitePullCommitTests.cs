using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>What a commit counts as done depends on who asks for it.</summary>
public sealed class LitePullCommitTests
{
    [Fact]
    public async Task A_commit_by_the_reader_counts_its_message_and_one_by_a_timer_does_not()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var broker = cluster["broker-a"].Content;
        broker.Store(0, "0", "1", "2", "3");
        var options = new RocketMQLitePullOptions
        {
            NameServers = cluster.NameServers,
            Group = "consumers",
            Subscriptions = [ScriptedCluster.Topic],
            AutoCommit = false,
            AutoCommitInterval = TimeSpan.FromMinutes(10),
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        await using var reader = await RocketMQLitePullConsumer.StartAsync(options, Ct);
        using var wanted = new SemaphoreSlim(0);
        using var done = new SemaphoreSlim(0);
        var timer = Task.Run(async () =>
        {
            Assert.True(await wanted.WaitAsync(Eventually.Limit, Ct));
            await reader.CommitAsync(Ct);
            done.Release();
        }, Ct);

        await foreach (var message in reader.ReadAllAsync(Ct))
        {
            switch (Received.Text(message))
            {
                case "1":
                    wanted.Release();
                    Assert.True(await done.WaitAsync(Eventually.Limit, Ct));
                    Assert.Equal(1, broker.Progress("consumers", 0));
                    break;
                case "2":
                    await reader.CommitAsync(Ct);
                    Assert.Equal(3, broker.Progress("consumers", 0));
                    break;
                case "3":
                    await CommitElsewhereAsync();
                    Assert.Equal(4, broker.Progress("consumers", 0));
                    return;
            }
        }

        await timer;

        // What the reader starts for its message speaks for the reader.
        Task CommitElsewhereAsync() => Task.Run(() => reader.CommitAsync(Ct).AsTask(), Ct);
    }
}
