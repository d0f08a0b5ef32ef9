using RocketAspire.Operations;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>A group that pops gets its dead letters from the broker, some time after the request.</summary>
public sealed class PopResendTests
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 2)]
    public async Task A_letter_is_reported_as_sent_only_after_the_brokers_confirmation(bool stops, int expected)
    {
        await using var server = await RocketMQTestServer.StartAsync(new(), Ct);
        await ToolRun.DoneAsync(server, "topic", "create", "Orders", "--queues", "1");
        await ToolRun.DoneAsync(server, "message", "send", "Orders", "x", "--count", "2");
        var connection = server.Admin.Calls.Connection;
        var popper = new PoppingClient(connection, server.Broker.Address, "Orders", "popping");
        await popper.JoinAsync();
        foreach (var message in await popper.PopAsync()) await popper.GiveUpAsync(message);
        using var stop = new CancellationTokenSource();
        var call = new OperationContext(connection, server.Admin, server.Admin, "tests", stop.Token);
        await Eventually.TrueAsync("two dead letters", async () => await DeadLetterOps.PreviewAsync(call, "popping", toTopic: false) == 2);
        var (begun, reported) = (0, 0);

        var failure = await Record.ExceptionAsync(() =>
            DeadLetterOps.ResendAsync(call, "popping", toTopic: false, BeforeEachAsync, (_, _) => reported++));

        Assert.Equal((2, expected, stops), (begun, reported, failure is OperationCanceledException));

        // The stop comes after the first request, and ends the wait for its confirmation.
        Task BeforeEachAsync() => ++begun == 2 && stops ? stop.CancelAsync() : Task.CompletedTask;
    }
}
