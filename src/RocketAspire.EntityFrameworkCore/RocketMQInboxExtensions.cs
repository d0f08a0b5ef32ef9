using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Client.Handlers;
using RocketAspire.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Inbox;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds an inbox to all handlers of a service, or to one.</summary>
public static class RocketMQInboxExtensions
{
    private static readonly TimeSpan DefaultRetention = TimeSpan.FromDays(7);

    /// <summary>
    /// Runs each handler of the service in a transaction of its scope's <typeparamref name="TContext"/>, together with the message's id.
    /// The inbox saves and commits when the handler succeeds, and otherwise rolls back. It skips a message that the group has already
    /// handled.
    /// </summary>
    /// <remarks>
    /// It leaves out broadcasting handlers, and those that call <c>UseInbox</c> or <see cref="WithoutInbox"/>. It runs inside all
    /// middleware of a handler. The order of this call and the handlers' registrations doesn't matter.
    /// </remarks>
    /// <param name="retention">How long the inbox keeps a key, and so recognizes a duplicate. The default is 7 days.</param>
    /// <exception cref="InvalidOperationException">An earlier call has named another context or retention.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The retention is zero or negative.</exception>
    public static void AddRocketMQInbox<TContext>(this IHostApplicationBuilder builder, TimeSpan? retention = null)
        where TContext : DbContext => AspireRocketMQExtensions.ServicesOf(builder).AddRocketMQInbox<TContext>(retention);

    /// <inheritdoc cref="AddRocketMQInbox{TContext}(IHostApplicationBuilder, TimeSpan?)"/>
    public static IServiceCollection AddRocketMQInbox<TContext>(this IServiceCollection services, TimeSpan? retention = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        var inbox = new ServiceInbox<TContext>(Checked(retention));
        if (services.FirstOrDefault(static service => service.ServiceType == typeof(IServiceInbox)) is { } earlier)
        {
            if (inbox.Equals(earlier.ImplementationInstance)) return services;
            throw new InvalidOperationException(
                $"the service already has {earlier.ImplementationInstance}, and a handler has one transaction: keep one call of "
                + $"AddRocketMQInbox, and call UseInbox in the registration of each handler that needs {inbox}");
        }

        services.AddSingleton<IServiceInbox>(inbox);
        InboxSetup<TContext>.Add(services, consumer: null);
        ContextOptions.Extend(services);
        return services;
    }

    /// <summary>
    /// Gives this registration's handler an inbox, which replaces that of <c>AddRocketMQInbox</c>. Middleware that you add after this call
    /// runs inside the transaction.
    /// </summary>
    /// <param name="key">Returns a key that identifies the event among all events of the group. The default is the message's id.</param>
    /// <param name="retention">How long the inbox keeps a key, and so recognizes a duplicate. The default is 7 days.</param>
    /// <exception cref="InvalidOperationException">The registration already has an inbox, or has declined it.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The retention is zero or negative.</exception>
    public static RocketMQConsumerSettings UseInbox<TContext>(
        this RocketMQConsumerSettings consumer, Func<RocketMQReceivedMessage, string>? key = null, TimeSpan? retention = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(consumer);
        var keptFor = Checked(retention);
        if (consumer.DeclinesInbox) throw Contradiction();
        if (consumer.InboxChecks.Count > 0)
            throw new InvalidOperationException("the consumer already has an inbox, and a handler has one transaction: call UseInbox once");
        consumer.AddServices(services =>
        {
            InboxSetup<TContext>.Add(services, consumer);
            ContextOptions.Extend(services);
        });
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

    /// <summary>
    /// Leaves this registration's handler out of <c>AddRocketMQInbox</c>. The handler then saves its own changes, and also gets duplicates.
    /// </summary>
    /// <exception cref="InvalidOperationException">The registration has called <c>UseInbox</c>.</exception>
    public static RocketMQConsumerSettings WithoutInbox(this RocketMQConsumerSettings consumer)
    {
        ArgumentNullException.ThrowIfNull(consumer);
        if (consumer.InboxChecks.Count > 0) throw Contradiction();
        consumer.DeclinesInbox = true;
        return consumer;
    }

    private static InvalidOperationException Contradiction() => new("the consumer calls both UseInbox and WithoutInbox: keep one call");

    private static TimeSpan Checked(TimeSpan? retention)
    {
        var keptFor = retention ?? DefaultRetention;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(keptFor, TimeSpan.Zero, nameof(retention));
        return keptFor;
    }
}
