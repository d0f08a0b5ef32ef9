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

    private static string? Find(IServiceProvider scope) =>
        TypesByApplication.GetValue(scope.GetRequiredService<IServiceScopeFactory>(), _ => TypesOf(scope))
            .Find(type => Holds(() => ((DbContext)scope.GetRequiredService(type)).ChangeTracker.HasChanges()))?.Name;

    /// <summary>Takes only scoped contexts, because another thread may be using a singleton.</summary>
    private static List<Type> TypesOf(IServiceProvider scope) =>
    [
        .. scope.GetRequiredService<ScopedTypes>().All.Where(static type => type.IsAssignableTo(typeof(DbContext)))
            .Where(type => Holds(() => ((DbContext)scope.GetRequiredService(type)).Model.FindEntityType(typeof(InboxRow)) is not null)),
    ];

    private static bool Holds(Func<bool> condition)
    {
        try
        {
            return condition();
        }
        catch (Exception)
        {
            // The handler has succeeded. It may have disposed its context, and another context may need a request.
            return false;
        }
    }
}
