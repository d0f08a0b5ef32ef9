using DotNetCore.CAP;

namespace RocketAspire.Cap.Tests;

/// <summary>Settings and names that can't work end the application's start with a message that says what to change.</summary>
public sealed class StartTests
{
    private const string NameServers = "127.0.0.1:9";

    [Fact]
    public async Task An_unknown_connection_name_is_answered_with_those_that_exist()
    {
        var message = await FailureAsync(static cap => cap.UseRocketMQ("rocket"));
        Assert.Contains("ConnectionStrings:rocket,", message, StringComparison.Ordinal);
        Assert.Contains("The connection strings that exist are rocketmq", message, StringComparison.Ordinal);
        Assert.Contains("or addresses as 127.0.0.1:9876", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wrong_addresses_are_named()
    {
        Assert.Contains("name server '127.0.0.1:x'",
            await FailureAsync(static cap => cap.UseRocketMQ("127.0.0.1:x")), StringComparison.Ordinal);
        Assert.Contains("set ConnectionString",
            await FailureAsync(static cap => cap.UseRocketMQ(static _ => { })), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_subscriptions_that_would_become_one_topic_are_refused_with_both_names()
    {
        var message = await FailureAsync(null, new TwinNames());
        Assert.Contains("'order.created' and 'order_created' would both use the topic 'order_created'", message, StringComparison.Ordinal);
    }

    private static async Task<string> FailureAsync(Action<CapOptions>? configure, params ICapSubscribe[] subscribers)
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Application.StartAsync(NameServers, configure, subscribers));
        return failure.Message;
    }
}
