using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Wraps each transaction that EF owns in a <see cref="GuardedTransaction"/>.</summary>
/// <remarks>
/// A context that is made with new, or has <c>UseInternalServiceProvider</c> or another <c>IRelationalTransactionFactory</c>, lacks the
/// wrapper, so its next save after such a disposal throws.
/// </remarks>
internal sealed class GuardedTransactionFactory(IServiceProvider services, ISqlGenerationHelper sql) : IRelationalTransactionFactory
{
    private IRelationalTransactionFactory? _replaced;

    public RelationalTransaction Create(
        IRelationalConnection connection, DbTransaction transaction, Guid transactionId,
        IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool transactionOwned)
    {
        _replaced ??= FindReplaced(connection.Context);
        var inner = _replaced.Create(connection, transaction, transactionId, logger, transactionOwned);
        return transactionOwned ? new GuardedTransaction(inner, connection, logger, sql) : inner;
    }

    /// <summary>A provider that is configured after the outbox doesn't register its factory, so this asks it again.</summary>
    private IRelationalTransactionFactory FindReplaced(DbContext db)
    {
        var others = new ServiceCollection();
        foreach (var extension in db.GetService<IDbContextOptions>().Extensions.Where(static one => one is not OutboxExtension))
            extension.ApplyServices(others);
        var service = others.Last(static one => one.ServiceType == typeof(IRelationalTransactionFactory));
        var factory = service.ImplementationInstance
            ?? service.ImplementationFactory?.Invoke(services)
            ?? ActivatorUtilities.CreateInstance(services, service.ImplementationType!);
        return (IRelationalTransactionFactory)factory;
    }
}
