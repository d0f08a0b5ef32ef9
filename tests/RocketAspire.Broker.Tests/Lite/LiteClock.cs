using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Lite;

/// <summary>Brokers on a manual clock whose lite topics expire one minute after their last message.</summary>
internal static class LiteClock
{
    public static async Task<TestBroker> StartAsync(ManualTimeProvider time, TemporaryFolder? folder = null, int maxLiteTopics = 100)
    {
        var broker = await TestBroker.StartAsync(
            options => options with { Lite = new() { MinLiteTtl = TimeSpan.Zero, MaxLmqConsumeQueueNum = maxLiteTopics } },
            folder,
            time: time);
        if (broker.Node.Tables.Topics.Find(LiteConsumer.Topic) is null)
        {
            await LiteConsumer.CreateTopicAsync(broker, "+message.type=LITE,+lite.topic.expiration=1");
            await LiteConsumer.CreateGroupAsync(broker);
        }

        return broker;
    }

    public static long ProgressIn(this TestBroker broker, string liteTopic) =>
        broker.Node.Tables.ConsumerOffsets.Query(LiteConsumer.Group, LiteTopics.Queue(LiteConsumer.Topic, liteTopic), 0);
}
