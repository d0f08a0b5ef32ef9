using System.Text;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release030;

public sealed class ClientPayloadTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_tuple_carries_its_values()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = rocketmq.ConnectionString, Group = "shop" }, Ct);

        await producer.SendAsync("Orders", (7, "lamp"), Ct);

        var stored = Assert.Single(await rocketmq.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct));
        Assert.Equal("""{"item1":7,"item2":"lamp"}""", Encoding.UTF8.GetString(stored.Body.Span));
        Assert.Equal((7, "lamp"), stored.Read<(int, string)>());
    }

    [Fact]
    public void An_event_with_a_constant_and_a_value_of_its_own_is_read()
    {
        var sent = new Paid(7);

        var read = RocketMQReceivedMessage.Create(RocketMQMessage.Of("Orders", sent)).Read<Paid>();

        Assert.Equal((7, "paid"), (read.Number, read.Kind));
        Assert.NotEqual(sent.Instance, read.Instance);
    }

    private sealed record Paid(int Number)
    {
        public string Kind { get; } = "paid";

        public Guid Instance { get; } = Guid.NewGuid();
    }
}
