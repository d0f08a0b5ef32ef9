namespace RocketAspire.Console.Changes;

internal static class ChangeServices
{
    public static IServiceCollection AddChanges(this IServiceCollection services) => services
        .AddScoped<ClusterTopicChanges>()
        .AddScoped<ConsumerGroupChanges>()
        .AddScoped<OffsetChanges>()
        .AddScoped<BrokerChanges>()
        .AddScoped<MessageChanges>()
        .AddScoped<ResendChanges>()
        .AddScoped<DeadLetterResend>()
        .AddScoped<UserChanges>()
        .AddScoped<AccountChanges>();
}
