using RocketAspire.Console.Messages;
using RocketAspire.Operations;

namespace RocketAspire.Console.Tests;

/// <summary>What the forms read and refuse.</summary>
public sealed class MessageFormTests
{
    [Theory]
    [InlineData("abc", 0)]
    [InlineData("polygenelubricants", 8)]
    [InlineData("", -1)]
    public void A_sharding_key_selects_the_queue_that_Javas_hash_selects(string key, int expected)
    {
        // hashCode(): "abc" is 96354, "polygenelubricants" the least integer, whose absolute value Java's Math.abs can't give.
        Client.MessageQueue[] queues =
        [
            .. Enumerable.Range(0, 10).Select(static id => new Client.MessageQueue("t", id < 5 ? "a" : "b", id % 5)),
        ];
        var chosen = MessageOps.QueueOf(queues, key);

        if (expected >= 0) Assert.Equal(key == "abc" ? queues[4] : queues[expected], chosen);
        else Assert.Null(chosen);
    }

    [Fact]
    public void Properties_are_read_and_those_of_RocketMQ_refused()
    {
        Assert.Equal("b=c", SendLimits.ReadProperties("a = b=c\n\n", static text => text)["a"]);
        Assert.Throws<ArgumentException>(() => SendLimits.ReadProperties("no value", static text => text));
        Assert.Equal("north", SendLimits.ReadProperties("__tenant=north", static text => text)["__tenant"]);
        Assert.Throws<ArgumentException>(() => SendLimits.ReadProperties("UNIQ_KEY=1", static text => text));
        Assert.Throws<ArgumentException>(() => SendLimits.ReadProperties("a=" + new string('x', 33_000), static text => text));
    }

    [Fact]
    public void The_table_of_delays_is_read_and_what_is_no_delay_is_left_open()
    {
        Assert.Equal(18, WaitingQueues.Levels(null).Count);
        Assert.Equal(
            [TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5), TimeSpan.FromHours(2), TimeSpan.FromDays(1), null, null, null],
            WaitingQueues.Levels("1s 5m  2h 1d 7x s 99999999999999999999s")
        );
    }
}
