using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Contract;

namespace RocketAspire.Client.Tests.Integration;

public sealed class MiddlewareTests
{
    [Fact]
    public async Task Middleware_shares_the_scope_of_its_handler_and_can_skip_and_repeat_it()
    {
        await using var shop = await Shop.OpenAsync();
        var ended = new ConcurrentQueue<string>();
        await shop.StartAsync(builder =>
        {
            builder.Services.AddSingleton(ended).AddScoped(static _ => new List<string>());
            builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>("rocketmq", "shop", static group => group.Orderly = true);
            builder.AddRocketMQConsumer<Noting, Paid>("rocketmq", "shop", static consumer => consumer
                .Use<Transaction>()
                .Use(static async (context, next, token) =>
                {
                    for (var i = 0; i < context.Messages[0].Read<Paid>().OrderNumber; i++) await next(context, token);
                    return ConsumeResult.Success;
                }));
        });
        await shop.SendAsync(new Paid(0), new Paid(2));
        await shop.DeliverAsync(new Cancelled(4));
        Assert.Equal(["begin shop, Success", "begin shop, order 2, order 2, Success"], ended);
    }

    [Fact]
    public async Task Middleware_can_drop_messages_of_a_batch_but_not_hide_an_unreadable_one_and_its_exception_is_retried()
    {
        await using var shop = await Shop.OpenAsync();
        var (first, second) = (shop.Producer.CreateMessage(new Paid(1)), shop.Producer.CreateMessage(new Paid(2)));
        await shop.Producer.SendBatchAsync([first, first with { Body = "{"u8.ToArray() }, second], Ct);
        await shop.StartAsync(static builder => builder.AddRocketMQBatchConsumer<Handler<Paid>, Paid>("rocketmq", "shop", static consumer =>
            consumer.Use(static async (context, next, token) =>
            {
                if (context.Messages[0].ReconsumeTimes == 0) throw new InvalidOperationException();
                await next(context with { Messages = [.. context.Messages.Where(static one => one.Read<Paid>().OrderNumber > 1)] }, token);
                return ConsumeResult.Success;
            })));
        await shop.DoneAsync(new Paid(2));
        Assert.Equal("{", Received.Text(Assert.Single(await shop.DeadLettersAsync(1))));
        Assert.Single(shop.Begun);
    }

    private sealed class Transaction(List<string> steps, ConcurrentQueue<string> ended) : IRocketMQMiddleware, IDisposable
    {
        public async ValueTask<ConsumeResult> InvokeAsync(
            RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken)
        {
            await Task.Yield();
            steps.Add($"begin {context.Group}");
            var result = await next(context, cancellationToken);
            steps.Add($"{result.Action}");
            return result;
        }

        public void Dispose() => ended.Enqueue(string.Join(", ", steps));
    }

    private sealed class Noting(List<string> steps) : IRocketMQMessageHandler<Paid>
    {
        public ValueTask<ConsumeResult> HandleAsync(Paid payload, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            steps.Add($"order {payload.OrderNumber}");
            return new(ConsumeResult.Success);
        }
    }
}
