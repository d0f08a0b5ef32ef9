using System.Text;
using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

internal static class Clients
{
    public static RocketMQMessage Message(string topic, string text) => new(topic, Encoding.UTF8.GetBytes(text));

    public static string Text(RocketMQReceivedMessage message) => Encoding.UTF8.GetString(message.Body.Span);

    public static RocketMQProducerOptions Producer(RocketMQTestServer server) =>
        new() { NameServers = server.ConnectionString, Group = "producers" };

    public static ValueTask<RocketMQProducer> ProducerAsync(RocketMQTestServer server) => RocketMQProducer.StartAsync(Producer(server), Ct);

    public static RocketMQConsumerOptions Consumer(RocketMQTestServer server, string topic, string group) =>
        new()
        {
            NameServers = server.ConnectionString,
            Group = group,
            Subscriptions = [topic],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };

    public static ValueTask<RocketMQConsumer> AnswerAsync(
        RocketMQConsumerOptions options, Func<RocketMQReceivedMessage, ConsumeResult> answer) =>
        RocketMQConsumer.StartAsync(options, (message, _) => ValueTask.FromResult(answer(message)), Ct);

    /// <summary>A server with the topic <c>orders</c>, which has one queue.</summary>
    public static async Task<RocketMQTestServer> ServerAsync(RocketMQTestServerOptions? options = null)
    {
        var server = await RocketMQTestServer.StartAsync(options, Ct);
        await server.CreateTopicAsync("orders", 1, Ct);
        return server;
    }

    public static async Task SendAsync(RocketMQTestServer server, params string[] texts)
    {
        foreach (var text in texts) await server.SendAsync(Message("orders", text), Ct);
    }

    public static ValueTask<RocketMQConsumer> ConsumeAsync(
        RocketMQTestServer server, string topic, string group, Action<RocketMQReceivedMessage> take) =>
        AnswerAsync(Consumer(server, topic, group), message =>
        {
            take(message);
            return ConsumeResult.Success;
        });
}
