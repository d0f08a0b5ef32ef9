using System.Net;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Client;

namespace RocketAspire.Broker.Simulation;

/// <summary>The model must object to each thing that a wrong broker could do.</summary>
public sealed class ModelTests
{
    private const long InvisibleUntil = 1000;

    private readonly BrokerModel _model;
    private long _now;

    public ModelTests() => _model = new BrokerModel(() => _now, static _ => false);

    private Subscription Popping => _model.Subscriptions[0];

    private Subscription Ordered => _model.Subscriptions.First(static reader => reader.Reading == Reading.OrderedPop);

    [Fact]
    public void A_message_comes_again_after_its_invisible_time_and_not_before()
    {
        var message = Sent();
        Deliver(Popping, message);
        Breaks(Rule.NothingTwice, () => Deliver(Popping, message));
        _now = InvisibleUntil;
        Assert.Same(message, Deliver(Popping, message));
    }

    [Fact]
    public void A_kill_excuses_no_pop_of_an_acknowledged_message_and_a_power_loss_does()
    {
        var message = Sent();
        Deliver(Popping, message);
        Popping[message].IsDone = true;
        _model.ProgressForgotten(keepsLog: true);
        Breaks(Rule.NothingTwice, () => Deliver(Popping, message));
        _model.ProgressForgotten(keepsLog: false);
        Assert.Same(message, Deliver(Popping, message));
    }

    [Fact]
    public void A_message_that_is_passed_over_is_lost()
    {
        var (first, second) = (Sent(), Sent());
        Breaks(Rule.NothingLost, () => Deliver(Ordered, second));
        Assert.Contains(first, _model.Owed(Ordered));
    }

    [Fact]
    public void A_message_of_another_or_a_deleted_topic_is_wrong()
    {
        var message = Sent();
        Breaks(Rule.NothingWrong, () => Deliver(_model.Subscriptions[1], message));
        _model.Deleting(message.Topic);
        _model.Deleted([message]);
        Breaks(Rule.NothingWrong, () => Deliver(Popping, message));
    }

    [Theory]
    [InlineData(60_000, true, true)]
    [InlineData(60_000, false, false)]
    [InlineData(60_001, true, false)]
    public void An_expired_lite_topic_returns_only_with_a_new_index_and_a_clock_in_its_lifetime(long backTo, bool restarts, bool mayRepeat)
    {
        var (lite, reader) = (new LiteLifetimes(_model, expire: true), _model.Subscriptions[^1]);
        var message = new SentMessage(_model.NextId, reader.Topic, 0, SentMessage.MinBodyBytes) { LiteTopic = "anna" };
        _model.Sending(message);
        lite.Acknowledged(message, 0);
        lite.Expire(95_000);
        if (restarts) lite.IndexLost();
        lite.ClockWentBack(backTo);
        Assert.Equal(mayRepeat, reader[message].MayRepeat);
    }

    [Fact]
    public void An_offset_is_given_out_once()
    {
        Sent();
        Breaks(Rule.OffsetsRise, () => Sent(queueOffset: 0));
    }

    private static void Breaks(Rule rule, Action action) => Assert.Equal(rule, Assert.Throws<ViolationException>(action).Rule);

    private SentMessage Sent(long? queueOffset = null)
    {
        var message = new SentMessage(_model.NextId, Popping.Topic, 0, SentMessage.MinBodyBytes);
        _model.Sending(message);
        _model.Acknowledged(message, queueOffset ?? message.Id, 0);
        return message;
    }

    private SentMessage? Deliver(Subscription reader, SentMessage message)
    {
        var host = new IPEndPoint(IPAddress.Loopback, 0);
        var record = new MessageRecord { Topic = reader.Topic, BornHost = host, StoreHost = host, Body = message.Body() };
        return _model.Delivered(reader, record, InvisibleUntil);
    }
}
