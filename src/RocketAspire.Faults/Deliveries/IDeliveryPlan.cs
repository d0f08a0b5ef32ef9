namespace RocketAspire.Faults.Deliveries;

internal enum DeliveryFault
{
    /// <summary>The group's progress is lost, so the message comes again.</summary>
    Redelivery,

    /// <summary>Two members of the group have the message at the same time.</summary>
    TwoInstances,

    /// <summary>Later messages overtake it, but never those of its own ordered queue.</summary>
    Reordering,
}

/// <param name="Topic">The topic that the message was sent to, also for a retry.</param>
internal sealed record OutgoingDelivery(string Group, string Topic, MessageRecord Record, bool IsPop);

/// <summary>Decides which deliveries meet a fault, and learns what happened.</summary>
internal interface IDeliveryPlan
{
    /// <summary>False: the broker's answers pass unread.</summary>
    bool IsActive { get; }

    /// <summary>Whether a later delivery of this topic to this group can meet the fault.</summary>
    bool HasLeft(DeliveryFault fault, OutgoingDelivery delivery);

    /// <summary>Whether this delivery meets the fault. True at most once for each message, group and fault.</summary>
    bool Takes(DeliveryFault fault, OutgoingDelivery delivery);

    void Fired(DeliveryFault fault, OutgoingDelivery delivery, string effect);

    void Delivered(OutgoingDelivery delivery);
}
