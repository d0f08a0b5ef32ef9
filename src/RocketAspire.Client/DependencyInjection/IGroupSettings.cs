namespace RocketAspire.Client.DependencyInjection;

/// <summary>The settings of consumers and receivers that the connection string of a declared group contains.</summary>
internal interface IGroupSettings
{
    string? Group { get; set; }

    IList<RocketMQSubscriptionSettings> Subscriptions { get; }

    bool? Orderly { get; set; }

    int? MaxReconsumeTimes { get; set; }
}
