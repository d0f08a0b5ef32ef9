using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client.Handlers;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Finds the changes that a handler without an inbox has left in a context with the inbox's table.</summary>
internal static class UnsavedContexts
{
    private static readonly ConditionalWeakTable<IServiceScopeFactory, List<Type>> TypesByApplication = [];

    public static void WatchHandlers() => ForgottenInbox.Enable(Find);

    private static string? Find(IServiceProvider scope)
    {
        try
        {
            return TypesByApplication.GetValue(scope.GetRequiredService<IServiceScopeFactory>(), scopes => TypesOf(scope, scopes))
                .Find(type => ((DbContext)scope.GetRequiredService(type)).ChangeTracker.HasChanges())?.Name;
        }
        catch (Exception)
        {
            // The handler has succeeded. It may have disposed its context, and another context may need a request.
            return null;
        }
    }

    /// <summary>Leaves out singletons, which another thread may be using.</summary>
    private static List<Type> TypesOf(IServiceProvider scope, IServiceScopeFactory scopes)
    {
        using var other = scopes.CreateScope();
        return [.. scope.GetServices<DbContextOptions>().Select(static options => options.ContextType).Distinct().Where(CouldHaveInbox)];

        bool CouldHaveInbox(Type type) => scope.GetService(type) is DbContext db && db != other.ServiceProvider.GetService(type)
            && db.Model.FindEntityType(typeof(InboxRow)) is not null;
    }
}
