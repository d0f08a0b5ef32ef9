using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Clients;

/// <param name="Watch">Groups whose members contradict each other.</param>
internal sealed record ConnectedClients(ProducerTable Producers, ConsumerGroupTable Consumers, QueueLockTable Locks, GroupWatch Watch);
