using RocketAspire.Client;

namespace My_Shop.App.Contracts;

/// <summary>The customer chooses the id, so that repeating a request doesn't create a second order.</summary>
[RocketMQTopic("Orders", "placed")]
public sealed record OrderPlaced(int Id, string Item);

[RocketMQTopic("Orders", "cancelled")]
public sealed record OrderCancelled(int Id);

[RocketMQTopic("Shipments", "shipped")]
public sealed record OrderShipped(int Id, string TrackingNumber);

[RocketMQTopic("Shipments", "recalled")]
public sealed record ParcelRecalled(int OrderId);
