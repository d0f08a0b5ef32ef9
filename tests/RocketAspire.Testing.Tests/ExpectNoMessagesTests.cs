using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

public sealed class ExpectNoMessagesTests : OnTestServer
{
    [Fact]
    public async Task An_unchanged_topic_is_read_only_at_the_start_and_at_the_end()
    {
        await Server.SendAsync(RocketMQMessage.Of("orders", "lamp"), Ct);
        var reads = 0;

        await Server.ExpectNoMessagesAsync("orders", TimeSpan.FromMilliseconds(500), CountRead, Ct);

        Assert.InRange(reads, 1, 2);

        bool CountRead(RocketMQReceivedMessage message)
        {
            reads++;
            return false;
        }
    }

    [Fact]
    public async Task A_matching_message_after_the_first_read_fails_the_wait_before_its_end()
    {
        await Server.SendAsync(RocketMQMessage.Of("orders", "lamp"), Ct);
        var firstRead = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var wait = Server.ExpectNoMessagesAsync("orders", TimeSpan.FromHours(1), IsTea, Ct);
        await firstRead.Task.WaitAsync(TimeSpan.FromMinutes(1), Ct);

        await Server.SendAsync(RocketMQMessage.Of("orders", "tea"), Ct);

        var failure = await Assert.ThrowsAsync<RocketMQTestServerException>(() => wait.WaitAsync(TimeSpan.FromMinutes(1), Ct));
        Assert.Contains("tea", failure.Message, StringComparison.Ordinal);

        bool IsTea(RocketMQReceivedMessage message)
        {
            firstRead.TrySetResult();
            return message.Read<string>() == "tea";
        }
    }
}
