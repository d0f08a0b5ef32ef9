using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Client;
using RocketAspire.Client.Handlers;
using RocketAspire.EntityFrameworkCore.Publishing;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Fails a delivery whose handler has left changes that nothing will save, in a scoped context with the inbox's table.</summary>
internal static class UnsavedContexts
{
    // A type leaves its set when its model turns out to lack the table.
    private static readonly ConditionalWeakTable<IServiceScopeFactory, ConcurrentDictionary<Type, bool>> TypesByApplication = [];

    public static void WatchHandlers()
    {
        ContextEvents.Listen();
        UnsavedWork.Enable(static call => Refuse(call, inbox: null));
    }

    /// <param name="inbox">The context that the inbox is about to save.</param>
    /// <exception cref="InvalidOperationException">Another context has untried changes, or an open transaction.</exception>
    public static void Refuse(RocketMQHandlerContext call, DbContext? inbox)
    {
        var scope = call.Services;
        var types = TypesByApplication.GetValue(scope.GetRequiredService<IServiceScopeFactory>(), _ => TypesOf(scope));
        foreach (var (type, _) in types)
        {
            if (Find(scope, type) is not { } db || db == inbox) continue;
            if (db.Model.FindEntityType(typeof(InboxRow)) is null) types.TryRemove(type, out _);
            else if (TriedChanges.HasOthers(db)) throw Refusal(call, db.GetType().Name, hasInbox: inbox is not null);
            // Around an inbox, a middleware may still commit.
            else if (inbox is null && HasOpenTransaction(db)) throw OpenTransaction(call, db.GetType().Name);
        }
    }

    /// <summary>Asks the driver, because a context keeps a transaction that it only uses, also after the owner's commit.</summary>
    private static bool HasOpenTransaction(DbContext db)
    {
        if (db.Database.CurrentTransaction is not IInfrastructure<DbTransaction> { Instance: var transaction }) return false;
        try
        {
            // ADO.NET has no flag for a transaction's end. After it, most drivers clear the connection, and Npgsql throws here.
            _ = transaction.IsolationLevel;
            return transaction.Connection == db.Database.GetDbConnection();
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private static InvalidOperationException Refusal(RocketMQHandlerContext call, string context, bool hasInbox) => new(
        $"in group {call.Group}, the handler of message {call.Messages[0].MessageId} has left unsaved changes in {context}, which would be "
        + "lost: call SaveChanges after the last change, or ChangeTracker.Clear() to give them up"
        + (hasInbox ? "" : $". AddRocketMQInbox<{context}>() saves for each handler that neither broadcasts nor declines it"));

    private static InvalidOperationException OpenTransaction(RocketMQHandlerContext call, string context) => new(
        $"in group {call.Group}, the handler of message {call.Messages[0].MessageId} has left a transaction of {context} open, whose work "
        + $"would be lost: commit it or roll it back, or leave the transaction to AddRocketMQInbox<{context}>()");

    /// <summary>Takes only scoped contexts, because another thread may be using a singleton.</summary>
    private static ConcurrentDictionary<Type, bool> TypesOf(IServiceProvider scope) => new(
        (scope.GetService<ScopedTypes>()?.All ?? []).Where(static type => type.IsAssignableTo(typeof(DbContext)))
            .Select(static type => KeyValuePair.Create(type, true)));

    /// <summary>Null: the handler has disposed the context, or hasn't used one that needs a request.</summary>
    private static DbContext? Find(IServiceProvider scope, Type type)
    {
        try
        {
            var db = (DbContext)scope.GetRequiredService(type);
            _ = db.Model;
            return db;
        }
        catch (Exception)
        {
            return null;
        }
    }
}
