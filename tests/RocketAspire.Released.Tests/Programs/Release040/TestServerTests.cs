using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release040;

public sealed class TestServerTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_test_waits_by_id_for_the_orders_of_a_service_whose_configuration_has_an_unknown_key()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration["ConnectionStrings:rocketmq"] = rocketmq.ConnectionString;
        builder.Configuration["Aspire:RocketMQ:Client:SendTimeout"] = "00:01:00";
        builder.Configuration["Aspire:RocketMQ:Client:Owner"] = "sales";
        builder.AddRocketMQProducer("rocketmq");
        using var host = builder.Build();
        await host.StartAsync(Ct);
        int[] ids = [7, 8];

        foreach (var id in ids) await host.Services.GetRequiredService<RocketMQProducer>().SendAsync("Orders", new Placed(id), Ct);

        var stored = await rocketmq.WaitForMessagesAsync("Orders", ids, static one => one.Read<Placed>().Id, cancellationToken: Ct);
        Assert.Equal(ids, stored.Select(static one => one.Read<Placed>().Id).Order());
        await host.StopAsync(Ct);
    }

    private sealed record Placed(int Id);
}
