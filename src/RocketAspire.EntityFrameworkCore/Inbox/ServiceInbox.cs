using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Client.Handlers;

namespace RocketAspire.EntityFrameworkCore.Inbox;

internal sealed record ServiceInbox<TContext>(TimeSpan Retention) : IServiceInbox
    where TContext : DbContext
{
    public Func<RocketMQHandlerContext, RocketMQHandlerDelegate, CancellationToken, ValueTask<ConsumeResult>> For(
        IServiceProvider services, string group, RocketMQConsumerSettings consumer)
    {
        var inbox = services.GetRequiredService<InboxTransaction<TContext>>();
        inbox.Groups.Claim(group, consumer);
        return (call, handler, token) => inbox.RunAsync(call, handler, keyOf: null, Retention, token);
    }

    public override string ToString() => $"the inbox of {typeof(TContext).Name} with a retention of {Retention}";
}
