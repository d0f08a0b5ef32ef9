// Sends one message and receives it. If the cluster doesn't use the default ports, pass its name servers as the first argument.
using System.Text;
using RocketAspire.Client;

var nameServers = args is [var given, ..] ? given : "127.0.0.1:9876";
try
{
    await using var producer = await RocketMQProducer.StartAsync(
        new() { NameServers = nameServers, Group = "hello-sender" });
    var sent = await producer.SendAsync(new RocketMQMessage("Hello", "Hello, RocketMQ"u8.ToArray()));
    Console.WriteLine($"sent {sent.MessageId} to {sent.Queue.BrokerName}");

    var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    await using var consumer = await RocketMQConsumer.StartAsync(
        new() { NameServers = nameServers, Group = "hello", Subscriptions = ["Hello"] },
        (message, _) =>
        {
            Console.WriteLine($"received {message.MessageId}: {Encoding.UTF8.GetString(message.Body.Span)}");
            if (message.MessageId == sent.MessageId) arrived.TrySetResult();
            return ValueTask.FromResult(ConsumeResult.Success);
        });
    await arrived.Task.WaitAsync(TimeSpan.FromMinutes(1));
    return 0;
}
catch (Exception e) when (e is RocketMQException or ArgumentException or TimeoutException)
{
    await Console.Error.WriteLineAsync($"{e.Message}{Environment.NewLine}Does the cluster run, with the name servers {nameServers}?");
    return 1;
}
