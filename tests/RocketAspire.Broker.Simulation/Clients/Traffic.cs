namespace RocketAspire.Broker.Simulation.Clients;

/// <summary>Keeps requests of a producer and of consumers in flight while an operator acts.</summary>
internal sealed class Traffic(World world, Producer producer)
{
    private const int MostRounds = 40;

    /// <summary>Runs the operation, in half of the cases under traffic, and returns whether there was traffic.</summary>
    /// <param name="random">Null: no traffic.</param>
    public async Task<bool> DuringAsync(string topic, IReadOnlyList<Consumer> consumers, Random? random, Func<Task> operateAsync)
    {
        if (random is null || random.Next(2) == 0)
        {
            await operateAsync();
            return false;
        }

        world.History.Add($"traffic in {topic} begins");
        foreach (var consumer in consumers) consumer.Reader.MayRepeatAll = true;
        // The actors take turns between their requests, so the model needs no lock.
        var turns = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        await Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.None, turns).Unwrap();
        foreach (var reader in consumers.Select(static consumer => consumer.Reader))
        {
            reader.MayRepeatAll = false;
            foreach (var message in world.Model.Of(reader)) reader[message].MayRepeat = true;
        }

        world.History.Add($"traffic in {topic} ends");
        return true;

        async Task RunAsync()
        {
            await producer.SendToAsync(topic, random);
            var operation = OperateSoonAsync();
            var sends = new Random(random.Next());
            await Task.WhenAll([
                operation,
                RepeatAsync(operation, () => producer.SendToAsync(topic, sends)),
                .. consumers.Select(consumer => RepeatAsync(operation, async () =>
                {
                    await consumer.ReceiveAsync(4, 20_000);
                    await consumer.AcknowledgeAsync(3);
                })),
            ]);
        }

        async Task OperateSoonAsync()
        {
            await Task.Yield();
            await operateAsync();
        }
    }

    private static async Task RepeatAsync(Task operation, Func<Task> requestAsync)
    {
        for (var round = 0; round < MostRounds && !operation.IsCompleted; round++) await requestAsync();
    }
}
