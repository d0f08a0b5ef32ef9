using RocketAspire.Client;
using RocketAspire.Hosting.Declarations;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class ManyFiguresTests
{
    [Fact]
    public async Task Two_hundred_topics_and_groups_get_their_figures_with_few_requests_a_second()
    {
        const int Seconds = 90;
        await using var cluster = await LargeClusterStub.StartAsync(200);
        await using var connection = RocketMQConnection.Create(cluster.NameServer);
        var (admin, time) = (new RocketMQAdmin(connection), new ManualTimeProvider());
        var call = new OperationContext(connection, admin, admin, "test", TestContext.Current.CancellationToken);
        var numbers = Enumerable.Range(0, 200).ToList();
        var groups = numbers.ToDictionary(static n => $"group{n}", static n => new List<string> { $"topic{n}" });
        var figures = new DeclaredFigures([.. cluster.Masters], [], groups, isExisting: false, time);

        for (var passed = 0; passed < Seconds; passed += 2)
        {
            await figures.PollAsync(call);
            time.Advance(TimeSpan.FromSeconds(2));
        }

        Assert.InRange(cluster.Received.Count / Seconds, 1, 15);
        Assert.All(numbers, n =>
        {
            Assert.Equal(2 * (n + 1), figures.MessagesOf($"topic{n}").Value);
            Assert.Equal(2 * (n + 1), figures.BacklogOf($"group{n}").Value);
            Assert.Equal(0, figures.MembersOf($"group{n}").Value);
            Assert.Equal(0, figures.DeadLettersOf($"group{n}").Value);
        });
    }
}
