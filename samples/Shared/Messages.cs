using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <param name="Number">Counts the customer's orders from 1 without gaps, so that each service can tell which ones it is missing.</param>
[RocketMQTopic("Orders", "placed")]
public sealed record OrderPlaced(string Id, string Customer, long Number, string Item);

[RocketMQTopic("Orders", "cancelled")]
public sealed record OrderCancelled(string Id);

/// <summary>The one message that is sent in a RocketMQ transaction instead of through the outbox.</summary>
/// <param name="Attempt">New for each attempt to pay, so that the checker can tell a failed attempt from the next one.</param>
[RocketMQTopic("OrderPayments", "paid")]
public sealed record OrderPaid(string Id, Guid Attempt);

/// <summary>The worker sends it with a delay.</summary>
[RocketMQTopic("OrderNotices", "packed")]
public sealed record ParcelPacked(string OrderId, string Customer, long Number);
