using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <param name="Number">The customer's order number: 1, 2, 3 and so on. A gap tells a service that an order is missing.</param>
[RocketMQTopic("Orders", "placed")]
public sealed record OrderPlaced(string Id, string Customer, long Number, string Item);

[RocketMQTopic("Orders", "cancelled")]
public sealed record OrderCancelled(string Id);

/// <summary>The only message that is sent in a RocketMQ transaction instead of through the outbox.</summary>
/// <param name="Attempt">A new id for each payment attempt, so that the checker can tell a failed attempt from its retry.</param>
[RocketMQTopic("OrderPayments", "paid")]
public sealed record OrderPaid(string Id, Guid Attempt);

/// <summary>The worker sends this as a delayed message.</summary>
[RocketMQTopic("OrderNotices", "packed")]
public sealed record ParcelPacked(string OrderId, string Customer, long Number);
