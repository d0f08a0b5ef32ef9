using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Tests;

/// <summary>What people write, and what the client says where it can't work.</summary>
public sealed class InputTests
{
    [Theory]
    [InlineData(" paid", "use 'paid'")]
    [InlineData("paid\t", "use 'paid'")]
    [InlineData("a || b", "send it with one of them")]
    [InlineData("*", "leave Tag out")]
    [InlineData("  ", "leave Tag out")]
    public async Task A_tag_that_no_filter_selects_is_refused_with_what_to_write(string tag, string advice)
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = "127.0.0.1:1", Group = "g" }, Ct);

        var e = await Assert.ThrowsAsync<ArgumentException>(
            () => producer.SendAsync(new RocketMQMessage("T", new byte[1]) { Tag = tag }, Ct).AsTask());

        Assert.Contains(advice, e.Message);
    }

    [Fact]
    public async Task An_empty_property_is_refused_since_consumers_would_not_get_it()
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = "127.0.0.1:1", Group = "g" }, Ct);
        var message = new RocketMQMessage("T", new byte[1]) { Properties = new Dictionary<string, string> { ["coupon"] = "" } };

        var e = await Assert.ThrowsAsync<ArgumentException>(() => producer.SendAsync(message, Ct).AsTask());

        Assert.Contains("coupon", e.Message);
        Assert.Contains("leave it out", e.Message);
    }

    [Theory]
    [InlineData("Orders.Created", "Orders_Created")]
    [InlineData("orders/eu west", "orders_eu_west")]
    [InlineData(" Orders ", "Orders")]
    [InlineData("Bestellübersicht", "Bestell_bersicht")]
    [InlineData("Ｏｒｄｅｒｓ", "Orders")]
    public void A_name_with_other_signs_is_refused_with_one_that_works(string name, string works)
    {
        var topic = Assert.Throws<ArgumentException>(() => TopicSubscription.Tags(name));
        var group = Assert.Throws<ArgumentException>(() => new RocketMQProducerOptions { Group = name });

        Assert.Contains($"could be called '{works}'", topic.Message);
        Assert.Contains($"could be called '{works}'", group.Message);
        Assert.Equal(works, TopicSubscription.Tags(works).Topic);
    }

    [Theory]
    [InlineData("订单")]
    [InlineData("订单创建-a")]
    [InlineData("")]
    public void A_name_of_which_little_would_be_left_gets_no_suggestion(string name) =>
        Assert.DoesNotContain("could be called", Assert.Throws<ArgumentException>(() => TopicSubscription.Tags(name)).Message);

    [Theory]
    [InlineData(ResponseCode.SystemError, true)]
    [InlineData(ResponseCode.SystemBusy, false)]
    [InlineData(null, true)]
    public async Task A_failed_send_says_whether_the_message_may_be_stored(int? code, bool mayBeStored)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        cluster["broker-a"].Script = (connection, request, work) =>
        {
            if (request.Code != RequestCode.SendMessageV2) return work();
            if (code is { } refusal) return new(request.CreateResponse(refusal, "no"));
            connection.Close();
            return new((RemotingCommand?)null);
        };
        // No attempt times out before the whole send does.
        var options = cluster.Producer() with { MaxRetries = 1, SendTimeout = TimeSpan.FromSeconds(2) };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var e = await Assert.ThrowsAsync<RocketMQSendException>(
            () => producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, new byte[1]), Ct).AsTask());

        Assert.Equal((code, mayBeStored), (e.Attempts[0].Code, e.Attempts[0].MayBeStored));
        // A busy broker is asked until SendTimeout, which can expire during the last attempt. Its result is then unknown.
        var isCutOff = e.RanOutOfTime && e.Attempts is [_, { Code: null, MayBeStored: true, Times: 1 }];
        var expected = mayBeStored || isCutOff;
        Assert.True(expected == e.MayBeStored, e.Message);
        Assert.Equal(expected, e.Message.Contains("may have stored it", StringComparison.Ordinal));
        Assert.Equal(!expected, e.Message.Contains("was not stored", StringComparison.Ordinal));
    }
}
