using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Polly.Timeout;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class SendingSnippets
{
    public static void Register(WebApplicationBuilder builder)
    {
        builder.AddRocketMQProducer("rocketmq");
    }

    public static async Task SendAsync(IRocketMQProducer producer, Order order)
    {
        await producer.SendAsync("Orders", order);
    }

    public static async Task<IResult> TrySendAsync(IRocketMQProducer producer, Order order)
    {
        try
        {
            await producer.SendAsync("Orders", order);
            return Results.Accepted();
        }
        catch (Exception e) when (e is RocketMQException { IsTransient: true } or TimeoutRejectedException)
        {
            return Results.StatusCode(503);
        }
    }

    public static void Limit(WebApplicationBuilder builder)
    {
        builder.AddRocketMQProducer("rocketmq", configureSettings: producer =>
        {
            producer.SendTimeout = TimeSpan.FromSeconds(20);
            producer.RequestTimeout = TimeSpan.FromSeconds(8);
            producer.MaxRetries = 1;
        });
    }

    public static async Task DescribeAsync(IRocketMQProducer producer, Order order)
    {
        await producer.SendAsync(producer.CreateMessage("Orders", order) with
        {
            Tag = "paid",
            Keys = ["4711"],
            Properties = new Dictionary<string, string> { ["region"] = "eu", ["amount"] = "120" },
        });
    }

    public static async Task SendInOrderAsync(IRocketMQProducer producer, Order order)
    {
        await producer.SendAsync(producer.CreateMessage("Orders", order) with { ShardingKey = "customer-7" });
    }

    public static async Task DelayAsync(IRocketMQProducer producer, Order order)
    {
        var reminder = producer.CreateMessage("Reminders", order);
        await producer.SendAsync(reminder with { DelayLevel = 16 }); // 30 minutes, on each release
        var sent = await producer.SendAsync(reminder with { DeliverAfter = TimeSpan.FromMinutes(45) }); // from 5.0 on
        await producer.RecallAsync(sent); // from 5.3.2 on
    }

    public static async Task SendManyAsync(IRocketMQProducer producer, Order[] orders)
    {
        var messages = orders.Select(order => producer.CreateMessage("Orders", order));
        await Task.WhenAll(messages.Select(message => producer.SendAsync(message).AsTask()));
    }

    public static async Task<object> AskAsync(IRocketMQProducer producer, Order order)
    {
        var answer = await producer.RequestAsync(producer.CreateMessage("Prices", order), TimeSpan.FromSeconds(3));
        return answer;
    }

    public static void ChooseFormat(WebApplicationBuilder builder)
    {
        var json = new JsonSerializerOptions(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };
        builder.Services.AddSingleton<IPayloadSerializer>(new JsonPayloadSerializer(json));
    }

    public static async Task ChatAsync(IRocketMQProducer producer, byte[] body)
    {
        await producer.SendAsync(new RocketMQMessage("Chats", body) { LiteTopic = "session-7" }); // from 5.5 on
    }

    public static async Task TestAsync(Order order)
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync();
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = rocketmq.ConnectionString, Group = "shop" });
        await new Till(producer).PlaceAsync(order);
        Assert.Equal(order, Assert.Single(await rocketmq.GetMessagesAsync("Orders")).Read<Order>());
    }

    public static SendResult MockedResult()
    {
        var sent = new SendResult(SendStatus.Ok, "id", "offset-id", new MessageQueue("Orders", "broker-a", 0), 0, null);
        return sent;
    }

    private sealed class Till(IRocketMQProducer producer)
    {
        public async Task PlaceAsync(Order order) => await producer.SendAsync("Orders", order);
    }
}
