using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <summary>Counts the duplicates that the inbox skips. Register this middleware as a singleton.</summary>
public sealed class DuplicateCounter<TContext> : IRocketMQMiddleware
    where TContext : DbContext
{
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    public async ValueTask<ConsumeResult> InvokeAsync(
        RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken)
    {
        var result = await next(context, cancellationToken);
        // Every handler in the sample adds a row, so an empty change tracker means that the inbox skipped the message.
        if (result.Action == ConsumeAction.Success && !context.Services.GetRequiredService<TContext>().ChangeTracker.Entries().Any())
            Interlocked.Increment(ref _count);
        return result;
    }
}
