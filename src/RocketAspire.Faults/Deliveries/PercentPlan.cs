using RocketAspire.Protocol.Messages;

namespace RocketAspire.Faults.Deliveries;

/// <summary>Repeats and reorders a share of all messages. A message meets each fault only at its first delivery.</summary>
internal sealed class PercentPlan : IDeliveryPlan
{
    private readonly Lock _gate = new();

    // The highest position in the log that was considered for each fault and queue.
    private readonly Dictionary<(DeliveryFault, string Group, string Topic, int QueueId), long> _seen = [];
    private long _duplicated;
    private long _reordered;

    public double DuplicatePercent { get; set; }

    public double ReorderPercent { get; set; }

    public long Duplicated => Volatile.Read(ref _duplicated);

    public long Reordered => Volatile.Read(ref _reordered);

    public bool IsActive => DuplicatePercent > 0 || ReorderPercent > 0;

    public bool HasLeft(DeliveryFault fault, OutgoingDelivery delivery) => PercentOf(fault) > 0;

    public bool Takes(DeliveryFault fault, OutgoingDelivery delivery)
    {
        var percent = PercentOf(fault);
        var record = delivery.Record;
        if (percent == 0 || record.ReconsumeTimes > 0 || TopicNames.IsSystem(delivery.Topic)) return false;
        var queue = (fault, delivery.Group, record.Topic, record.QueueId);
        lock (_gate)
        {
            if (record.PhysicalOffset <= _seen.GetValueOrDefault(queue, -1)) return false;
            _seen[queue] = record.PhysicalOffset;
        }

        return Random.Shared.NextDouble() * 100 < percent;
    }

    public void Fired(DeliveryFault fault, OutgoingDelivery delivery, string effect) =>
        Interlocked.Increment(ref fault == DeliveryFault.Reordering ? ref _reordered : ref _duplicated);

    public void Delivered(OutgoingDelivery delivery)
    {
    }

    private double PercentOf(DeliveryFault fault) =>
        fault switch { DeliveryFault.Redelivery => DuplicatePercent, DeliveryFault.Reordering => ReorderPercent, _ => 0 };
}
