using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace RocketAspire.EntityFrameworkCore.Publishing;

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
        _replaced ??=
            ReplacedServices.Create<IRelationalTransactionFactory>(services, connection.Context.GetService<IDbContextOptions>());
        var inner = _replaced.Create(connection, transaction, transactionId, logger, transactionOwned);
        return transactionOwned ? new GuardedTransaction(inner, connection, logger, sql) : inner;
    }
}
