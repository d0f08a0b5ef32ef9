using Microsoft.Extensions.Configuration;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>Builds the hosts of the small services.</summary>
internal static class Shop
{
    /// <summary>The service that ships each order once.</summary>
    public static IHost CreateHost(string connectionString, ShopDatabase db) => With<NoIdempotence.Cured>(connectionString, db).Build();

    /// <summary>A service whose handler gets the messages of topic <c>Orders</c>.</summary>
    public static HostApplicationBuilder With<THandler>(string connectionString, ShopDatabase db)
        where THandler : class, IRocketMQMessageHandler<Order>
    {
        var builder = Empty(connectionString, db);
        builder.AddRocketMQConsumer<THandler, Order>(
            "rocketmq", static consumer => consumer.Group = "parcels", static (_, options) => options with { Subscriptions = ["Orders"] });
        return builder;
    }

    public static HostApplicationBuilder Empty(string connectionString, ShopDatabase db)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:rocketmq", connectionString)]);
        builder.Services.AddSingleton(db);
        return builder;
    }
}
