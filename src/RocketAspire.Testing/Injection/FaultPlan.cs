using RocketAspire.Client;
using RocketAspire.Faults.Deliveries;

namespace RocketAspire.Testing.Injection;

internal sealed class FaultPlan(MessageLedger ledger) : IDeliveryPlan
{
    private readonly Lock _gate = new();
    private readonly List<MessageFault> _faults = [];
    private volatile bool _isActive;

    public MessageLedger Ledger => ledger;

    /// <summary>From the first call of <see cref="Add"/> on, the brokers record the history of all messages.</summary>
    public bool IsActive => _isActive;

    public void Add(params IEnumerable<MessageFault> faults)
    {
        lock (_gate) _faults.AddRange(faults);
        _isActive = true;
    }

    /// <summary>Returns the fault of this kind that the message meets now; null when there is none.</summary>
    /// <param name="group">Null for a send.</param>
    public MessageFault? Take(FaultKind kind, TrackedMessage message, MessageRecord? record, string? group = null, string? point = null)
    {
        lock (_gate) return _faults.Find(fault => fault.Kind == kind && fault.TryTake(message, record, group, point));
    }

    public void Fire(MessageFault fault, string effect)
    {
        ledger.Note(fault.Message!, "FAULT: " + effect);
        fault.Effect = effect;
    }

    public bool HasLeft(DeliveryFault fault, OutgoingDelivery delivery)
    {
        lock (_gate) return _faults.Exists(one => one.Kind == KindOf(fault) && one.IsOpenFor(delivery.Topic, delivery.Group));
    }

    public bool Takes(DeliveryFault fault, OutgoingDelivery delivery) =>
        ledger.Track(delivery.Topic, delivery.Record) is { } message
        && Take(KindOf(fault), message, delivery.Record, delivery.Group) is not null;

    public void Fired(DeliveryFault fault, OutgoingDelivery delivery, string effect)
    {
        var message = ledger.Track(delivery.Topic, delivery.Record);
        MessageFault? taken;
        lock (_gate)
            taken = _faults.Find(one => (one.Kind, one.Message, one.Group, one.Effect) == (KindOf(fault), message, delivery.Group, null));
        if (taken is not null) Fire(taken, effect);
    }

    public void Delivered(OutgoingDelivery delivery)
    {
        if (ledger.Track(delivery.Topic, delivery.Record) is not { } message) return;
        message.Receivers.TryAdd(delivery.Group, false);
        TrackedMessage.Count(message.Deliveries, delivery.Group);
        var record = delivery.Record;
        var place = record.ReconsumeTimes > 0
            ? $"as retry {record.ReconsumeTimes}"
            : $"from queue {record.QueueId}, offset {record.QueueOffset}";
        ledger.Note(message, $"delivered to group {delivery.Group} {place}");
    }

    private static FaultKind KindOf(DeliveryFault fault) => fault switch
    {
        DeliveryFault.Redelivery => FaultKind.Redelivery,
        DeliveryFault.TwoInstances => FaultKind.TwoInstances,
        _ => FaultKind.Reordering,
    };
}
