using RocketAspire.Clusters.Waits;

namespace RocketAspire.Clusters.Tests.Waits;

public sealed class WaiterTests
{
    [Fact]
    public async Task A_wait_expires_only_after_the_debugger_has_detached()
    {
        var looks = 0;
        var waiter = Create(TimeSpan.Zero, isDebugged: () => looks < 5);

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => waiter.UntilAsync(
            "order 7", _ => Task.FromResult<string?>($"look {++looks}"), static () => [], null, Ct));

        Assert.Equal("Waited 0 s for order 7: look 5. Logs.", failure.Message);
    }

    [Fact]
    public async Task A_cancelled_wait_says_what_is_missing()
    {
        var token = new CancellationToken(canceled: true);

        var failure = await Assert.ThrowsAsync<TaskCanceledException>(() => Create(Timeout.InfiniteTimeSpan, static () => false)
            .UntilAsync("order 7", static _ => Task.FromResult<string?>("there are 6"), static () => ["No consumer."], null, token));

        Assert.Equal($"Cancelled while waiting for order 7: there are 6.{Environment.NewLine}  No consumer. Logs.", failure.Message);
        Assert.Equal(token, failure.CancellationToken);
    }

    private static Waiter Create(TimeSpan limit, Func<bool> isDebugged) =>
        new(limit, static () => Task.FromResult(" Logs."), static () => new InvalidOperationException(), CancellationToken.None)
        {
            IsDebugged = isDebugged,
        };
}
