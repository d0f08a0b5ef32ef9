using RocketAspire.Client.Tests.Popping;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A member that doesn't consume in order warns when its group is declared as ordered.</summary>
public sealed class DeclaredOrderTests : IAsyncLifetime
{
    private const string Warning = "is declared as ordered";

    private readonly CollectedLogs _logs = new();
    private EmbeddedCluster _cluster = null!;
    private int _questions;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await _cluster.TopicAsync(1, "Orders");
        await _cluster.Admin.Groups.CreateOrUpdateAsync(
            new() { GroupName = "parcels", ConsumeMessageOrderly = true }, cancellationToken: Ct);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _logs.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_the_unordered_consumer_of_the_ordered_group_warns(bool pops)
    {
        var options = await OptionsAsync(static _ => Task.FromResult<int?>(null)) with { Pop = pops };
        await using (var ordered = await StartAsync(options with { Orderly = true })) await ordered.WaitUntilAssignedAsync(Ct);
        await using var undeclared = await StartAsync(options with { Group = "undeclared" });
        await using var orderly = await StartAsync(options with { Group = "undeclared-orderly", Orderly = true });
        await undeclared.WaitUntilAssignedAsync(Ct);
        Assert.False(_logs.Contains(Warning));

        await using var consumer = await StartAsync(options);

        await WarnedOnceAsync();
        Assert.InRange(_questions, 1, 2);
    }

    [Fact]
    public async Task A_receiver_warns_too()
    {
        await using var receiver = await RocketMQReceiver.StartAsync(
            new() { NameServers = _cluster.NameServers, Group = "parcels", Subscriptions = ["Orders"], LoggerFactory = _logs }, Ct);

        await WarnedOnceAsync();
    }

    [Fact]
    public async Task A_consumer_that_starts_before_its_topic_exists_warns_when_it_finds_the_topic()
    {
        await using var consumer = await StartAsync(_cluster.Consumer("Later", "parcels"));

        await _cluster.TopicAsync(1, "Later");

        await WarnedOnceAsync();
    }

    [Fact]
    public async Task The_start_does_not_wait_for_a_broker_and_the_next_one_is_asked_when_it_fails()
    {
        var first = new TaskCompletionSource<int?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var options = await OptionsAsync(number => number == 1 ? first.Task : Task.FromResult<int?>(null));

        await using var consumer = await StartAsync(options with { RequestTimeout = Eventually.LongestHold });
        Assert.False(_logs.Contains(Warning));
        first.SetResult(ResponseCode.SystemBusy);

        await WarnedOnceAsync();
    }

    [Theory]
    [InlineData(ResponseCode.NoPermission)]
    [InlineData(ResponseCode.RequestCodeNotSupported)]
    public async Task A_broker_that_does_not_tell_is_asked_once_and_causes_no_warning(int code)
    {
        await using var consumer = await StartAsync(await OptionsAsync(_ => Task.FromResult<int?>(code)));
        await Eventually.TrueAsync("the question", () => Volatile.Read(ref _questions) > 0);

        await consumer.SubscribeAsync(await _cluster.TopicAsync(1), Ct);
        await consumer.WaitUntilAssignedAsync(Ct);

        Assert.Equal(1, _questions);
        Assert.Empty(_logs.Warnings);
    }

    /// <param name="refusal">Gets the number of a question about the group. Null lets the broker answer.</param>
    private async Task<RocketMQConsumerOptions> OptionsAsync(Func<int, Task<int?>> refusal) => _cluster.Consumer("Orders", "parcels") with
    {
        NameServers = await _cluster.RelayAsync(async (request, forward) =>
        {
            if (request.Code != RequestCode.GetSubscriptiongroupConfig) return await forward();
            var code = await refusal(Interlocked.Increment(ref _questions));
            return code is null ? await forward() : request.CreateResponse(code.Value);
        }),
    };

    private ValueTask<RocketMQConsumer> StartAsync(RocketMQConsumerOptions options) =>
        RocketMQConsumer.StartAsync(options with { LoggerFactory = _logs }, static (_, _) => new(ConsumeResult.Success), Ct);

    private async Task WarnedOnceAsync()
    {
        await Eventually.TrueAsync("the warning", () => Warnings().Any());
        Assert.Contains("Group parcels", Assert.Single(Warnings()), StringComparison.Ordinal);

        IEnumerable<string> Warnings() => _logs.Warnings.Where(static line => line.Contains(Warning, StringComparison.Ordinal));
    }
}
