using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <summary>Middleware in front of the inbox that counts the messages which the inbox skips. Register it as a singleton.</summary>
public sealed class DuplicateCounter<TContext> : IRocketMQMiddleware
    where TContext : DbContext
{
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    public async ValueTask<ConsumeResult> InvokeAsync(
        RocketMQHandlerContext context, RocketMQHandlerDelegate next, CancellationToken cancellationToken)
    {
        var result = await next(context, cancellationToken);
        // Each handler of the sample adds a row, so an empty change tracker means that none has run.
        if (result.Action == ConsumeAction.Success && !context.Services.GetRequiredService<TContext>().ChangeTracker.Entries().Any())
            Interlocked.Increment(ref _count);
        return result;
    }
}
