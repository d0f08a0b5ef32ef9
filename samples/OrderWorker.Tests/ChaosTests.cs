using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Samples.Tests;

/// <summary>The worker under all that RocketMQ may do to its messages.</summary>
public sealed class ChaosTests
{
    [Fact]
    [Trait("Run", "Long")]
    public Task Each_order_is_booked_once_in_order_and_its_customer_gets_a_notice() => RocketMQChaos.RunAsync(seeds: 10, async run =>
    {
        // The book stands for the database that all instances share.
        using var book = new OrderBook(folder: null);
        var counters = new WorkerCounters();
        await run.StartServiceAsync(instances: 2, connectionString =>
        {
            var builder = RunningWorker.Builder(connectionString);
            builder.Services.AddSingleton(book).AddSingleton(counters);
            return builder.Build();
        });
        for (var number = 1; number <= 5; number++)
        {
            foreach (var customer in (string[])["ann", "ben", "cy"])
            {
                var order = new Order(customer, number, $"{customer}-{number}", "tea");
                await run.SendAsync(new RocketMQMessage(OrderTopics.Orders, order.ToBytes()) { ShardingKey = customer });
            }
        }

        await run.SettleAsync();

        Assert.Equal((15, 0, 0), (book.Count, book.Missing, counters.OutOfOrder));
        var notices = await run.Server.GetMessagesAsync(OrderTopics.Notices, TestContext.Current.CancellationToken);
        run.SameAsWithoutFaults(notices.Select(notice => Order.Read(notice.Body.Span)!.Id).Distinct().Order());
    });
}
