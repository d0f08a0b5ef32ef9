using RocketAspire.Broker.Simulation.Model;

namespace RocketAspire.Broker.Simulation.Clients;

internal abstract class Consumer(World world, Subscription reader)
{
    public Subscription Reader => reader;

    protected World World => world;

    public static Consumer For(World world, Subscription reader) =>
        reader.Reading == Reading.Pull ? new PullConsumer(world, reader) : new PopConsumer(world, reader);

    /// <summary>Asks for messages once; returns whether that got the group further.</summary>
    public abstract Task<bool> ReceiveAsync(int most, long invisibleMs);

    /// <summary>Finishes so many of the messages in hand.</summary>
    public virtual Task AcknowledgeAsync(int most) => Task.CompletedTask;

    /// <summary>Whether the broker has a reason to keep this message back for now.</summary>
    public virtual bool IsBlocked(SentMessage message) => false;

    /// <summary>A reset has freed the queue from the messages in hand.</summary>
    public virtual void Release(int queueId)
    {
    }

    /// <summary>The receipts and offsets that it has belong to a topic that is gone. It keeps them.</summary>
    public virtual void OnTopicDeleted()
    {
    }

    /// <summary>Uses a receipt or an offset that it should have forgotten.</summary>
    public abstract Task UseStaleAsync(Random random, long invisibleMs);

    /// <summary>Receives and finishes messages until none comes.</summary>
    public async Task ReceiveAllAsync()
    {
        const int MostRounds = 1000;
        for (var round = 0; round < MostRounds; round++)
        {
            await AcknowledgeAsync(int.MaxValue);
            if (!await ReceiveAsync(32, 30_000)) return;
        }

        throw new ViolationException(Rule.NothingTwice, $"{reader} gets messages without end");
    }
}
