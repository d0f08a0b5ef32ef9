using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

/// <summary>Hosts for chaos tests whose services are a few lines long.</summary>
internal static class SmallService
{
    /// <summary>A member of the group that consumes the topic <c>orders</c>.</summary>
    public static HostApplicationBuilder Worker(
        string connectionString, string group, Func<IServiceProvider, RocketMQReceivedMessage, Task> handle,
        Action<RocketMQConsumerSettings>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration[$"ConnectionStrings:{group}"] = $"NameServers={connectionString};Group={group};Subscriptions=orders";
        builder.Services.AddSingleton(handle);
        builder.AddRocketMQConsumer<Handler>(group, configure);
        return builder;
    }

    /// <summary>Answers <c>POST /orders/{id}</c>.</summary>
    public static WebApplication Api(Delegate post)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", "--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.MapPost("/orders/{id:int}", post);
        return app;
    }

    public static async Task SendOrdersAsync(RocketMQChaosRun run, int count)
    {
        for (var id = 1; id <= count; id++) await run.SendAsync(Clients.Message("orders", $"{id}"));
        await run.SettleAsync();
    }

    private sealed class Handler(IServiceProvider services, Func<IServiceProvider, RocketMQReceivedMessage, Task> handle)
        : IRocketMQMessageHandler
    {
        public async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await handle(services, message);
            return ConsumeResult.Success;
        }
    }
}
