using RocketAspire.Client;
using RocketAspire.Console.Changes;
using RocketAspire.Operations;
using RocketAspire.Testing;

namespace RocketAspire.Console.Tests;

public sealed class UnacknowledgedSendTests
{
    [Fact]
    public async Task A_send_and_a_resend_fail_on_a_master_without_its_slave()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1 }, Ct);
        await server.CreateTopicAsync("Orders", queues: 1, cancellationToken: Ct);
        await using var console = await ConsoleServices.StartAsync(server.ConnectionString);
        var message = new RocketMQMessage("Orders", "x"u8.ToArray());
        await console.Messages.Send(message, static _ => { }).SaveAsync();
        var record = await MessageFinder.ReadQueueAsync(console.Gateway.Context, server.Broker.Address, ("Orders", 0), 0, 1).FirstAsync(Ct);
        await server.Brokers[1].StopAsync();

        var send = await Assert.ThrowsAsync<OperationException>(() => console.Messages.Send(message, static _ => { }).SaveAsync());
        var resend = await Assert.ThrowsAsync<OperationException>(
            console.Resends.Resend(record, ResendTarget.Topic, again: false).ConfirmAsync);

        Assert.All([send, resend], static failure => Assert.Equal(Refusals.NotAcknowledged, failure.Refusal));
    }
}
