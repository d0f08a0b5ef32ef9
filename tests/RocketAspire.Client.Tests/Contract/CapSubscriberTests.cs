using System.Text.Json;
using DotNetCore.CAP;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Contract;

public sealed class CapSubscriberTests() : HostedContract(isOrdered: false)
{
    protected override void Add(HostApplicationBuilder builder) => builder.Services.AddSingleton<Subscriber>().AddCap(static cap =>
    {
        cap.JsonSerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
        cap.RegisterExtension(new MemoryStorage());
        cap.UseRocketMQ("rocketmq", static transport => transport.GroupName = static (_, _) => Shop.Group);
        cap.UseRocketMQ("rocketmq", static transport => transport.CustomHeadersBuilder = static (message, _) => [new("tag", message.Tag)]);
    });

    private sealed class Subscriber(Work work) : ICapSubscribe
    {
        [CapSubscribe("Orders", Group = Shop.Group, GroupConcurrent = 2)]
        public Task OrderAsync(Paid order, [FromCap] CapHeader headers, CancellationToken cancellationToken) =>
            work(headers["tag"] == "paid" ? order : new Cancelled(order.OrderNumber), cancellationToken);

        [CapSubscribe("Refunds", Group = Shop.Group, GroupConcurrent = 2)]
        public Task RefundAsync(Refunded refund, CancellationToken cancellationToken) => work(refund, cancellationToken);
    }
}
