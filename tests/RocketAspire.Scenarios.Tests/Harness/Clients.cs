using System.Globalization;
using System.Text;
using RocketAspire.Client;

namespace RocketAspire.Scenarios.Tests.Harness;

internal static class Clients
{
    public static RocketMQMessage Message(string topic, object body) =>
        new(topic, Encoding.UTF8.GetBytes(Convert.ToString(body, CultureInfo.InvariantCulture)!));

    public static string Text(this RocketMQReceivedMessage message) => Encoding.UTF8.GetString(message.Body.Span);

    public static int Number(this RocketMQReceivedMessage message) => int.Parse(message.Body.Span, CultureInfo.InvariantCulture);

    /// <summary>Starts all calls before it awaits the first.</summary>
    public static Task<T[]> AtOnceAsync<T>(int count, Func<int, ValueTask<T>> call) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => call(i).AsTask()));

    public static T Connect<T>(this Scenario scenario, T options)
        where T : RocketMQEndpointOptions => options with
        {
            NameServers = scenario.NameServers,
            RequestTimeout = Cluster.RequestTimeout,
            ConnectTimeout = Cluster.RequestTimeout,
            Credentials = scenario.Cluster.Options.Credentials,
            Tls = scenario.Cluster.Options.Tls,
            LoggerFactory = scenario.Log,
        };

    public static async Task<RocketMQProducer> ProducerAsync(
        this Scenario scenario, Func<RocketMQProducerOptions, RocketMQProducerOptions>? change = null)
    {
        var options = scenario.Connect(new RocketMQProducerOptions { Group = Scenario.NewName(), SendTimeout = Scenario.Limit });
        return scenario.Keep(await RocketMQProducer.StartAsync(change?.Invoke(options) ?? options, scenario.Ct));
    }

    /// <summary>Sends the numbers from <paramref name="first"/> on, one after the other.</summary>
    public static async Task SendNumbersAsync(this Scenario scenario, RocketMQProducer producer, string topic, int first, int count)
    {
        for (var i = first; i < first + count; i++) Assert.True((await producer.SendAsync(Message(topic, i), scenario.Ct)).IsAcknowledged);
    }

    /// <summary>The options of a member of a new group.</summary>
    public static async Task<RocketMQConsumerOptions> MemberAsync(this Scenario scenario, params TopicSubscription[] subscriptions) =>
        scenario.Connect(new RocketMQConsumerOptions { Group = await scenario.GroupAsync(), Subscriptions = subscriptions });

    /// <summary>Starts a consumer. Its inbox gets each message after the handler has returned, whatever the result.</summary>
    public static async Task<Inbox> ConsumeAsync(
        this Scenario scenario,
        RocketMQConsumerOptions options,
        Func<RocketMQReceivedMessage, CancellationToken, ValueTask<ConsumeResult>>? handler = null)
    {
        var inbox = new Inbox(scenario);
        inbox.Consumer = scenario.Keep(await RocketMQConsumer.StartAsync(options, async (message, token) =>
        {
            var result = handler is null ? ConsumeResult.Success : await handler(message, token);
            inbox.Add(message);
            return result;
        }, scenario.Ct));
        return inbox;
    }

    public static async Task<Inbox> ConsumeAsync(this Scenario scenario, TopicSubscription subscription) =>
        await scenario.ConsumeAsync(await scenario.MemberAsync(subscription));

    /// <summary>Consumes the numbers from 0 on, and insists that each arrives with the id that its sender got.</summary>
    public static async Task<RocketMQReceivedMessage[]> ReceiveAsync(this Scenario scenario, string topic, IReadOnlyList<string> ids)
    {
        var received = await (await scenario.ConsumeAsync(topic)).NumbersAsync(0, ids.Count);
        var distinct = received.DistinctBy(static message => message.MessageId).Count();
        Assert.True(distinct == ids.Count, $"{ids.Count} messages arrived with {distinct} different ids");
        Assert.Equal(ids, received.Select(static message => message.MessageId));
        return received;
    }

    /// <summary>Returns the result of the steps, or how the cluster or the client refused them.</summary>
    public static async Task<string> OrRefusalAsync(Func<Task<string>> steps)
    {
        try
        {
            return await steps();
        }
        catch (RocketMQException e)
        {
            return Refusal(e);
        }
    }

    /// <summary>Insists that the call fails, and returns how.</summary>
    public static async Task<string> RefusalAsync(Func<Task> call) => Refusal(await Assert.ThrowsAnyAsync<RocketMQException>(call));

    private static string Refusal(RocketMQException error) => error switch
    {
        RocketMQPartialChangeException { InnerException: RocketMQException reason } => Refusal(reason),
        RocketMQResponseException response => $"refused: {response.Code}",
        RocketMQSendException { Code: { } code } => $"refused: {code}",
        RocketMQSendException => "no broker",
        RocketMQNameServersUnavailableException => "no connection",
        RocketMQTopicNotFoundException => "no route",
        RocketMQRequestTimeoutException => "no reply",
        _ => "refused by the client",
    };
}
