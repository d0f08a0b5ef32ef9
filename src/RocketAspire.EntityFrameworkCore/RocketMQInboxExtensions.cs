using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Inbox;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds an inbox to a consumer.</summary>
public static class RocketMQInboxExtensions
{
    private static readonly TimeSpan DefaultRetention = TimeSpan.FromDays(7);
    private static readonly ConditionalWeakTable<RocketMQConsumerSettings, Type> Added = [];

    /// <summary>
    /// Runs the handler in a transaction of its scope's <typeparamref name="TContext"/>, together with the message's key. The inbox saves
    /// and commits when the handler succeeds, and otherwise rolls back. It skips a message whose key the group has already handled.
    /// Call it in the registration of each handler.
    /// </summary>
    /// <param name="key">Returns a key that identifies the event among all events of the group. The default is the message's id.</param>
    /// <param name="retention">How long the inbox keeps a key, and so recognizes a duplicate. The default is 7 days.</param>
    /// <exception cref="InvalidOperationException">The consumer already has an inbox.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The retention is zero or negative.</exception>
    public static RocketMQConsumerSettings UseInbox<TContext>(
        this RocketMQConsumerSettings consumer, Func<RocketMQReceivedMessage, string>? key = null, TimeSpan? retention = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(consumer);
        var keptFor = retention ?? DefaultRetention;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(keptFor, TimeSpan.Zero, nameof(retention));
        if (!Added.TryAdd(consumer, typeof(TContext)))
            throw new InvalidOperationException("the consumer already has an inbox, and a handler has one transaction: call UseInbox once");
        consumer.AddServices(services =>
        {
            InboxSetup<TContext>.Add(services, consumer);
            ContextOptions.Extend(services);
        });
        key ??= static message => message.MessageId;
        consumer.InboxChecks.Add(new HandlerCalls<TContext>(consumer).InvokeAsync);
        return consumer.Use(async (call, next, token) =>
        {
            var inbox = call.Services.GetService<InboxTransaction<TContext>>()
                ?? await InboxSetup<TContext>.StartLateAsync(call.Services).ConfigureAwait(false);
            // The check at the start doesn't see configuration that was added after the registration.
            inbox.Groups.Claim(call.Group, consumer);
            return await inbox.RunAsync(call, next, key, keptFor, token).ConfigureAwait(false);
        });
    }
}
