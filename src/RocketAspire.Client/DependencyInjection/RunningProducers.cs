using System.Collections.Concurrent;

namespace RocketAspire.Client.DependencyInjection;

internal sealed class RunningProducers
{
    private readonly ConcurrentQueue<(string Connection, RocketMQProducer Producer)> _producers = [];

    public void Add(string connectionName, RocketMQProducer producer) => _producers.Enqueue((connectionName, producer));

    public IEnumerable<RocketMQProducer> Of(string connectionName) =>
        _producers.Where(entry => entry.Connection == connectionName).Select(static entry => entry.Producer);
}
