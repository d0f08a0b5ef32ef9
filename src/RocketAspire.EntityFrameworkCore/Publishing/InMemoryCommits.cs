using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Lets a commit save its messages with EF's in-memory provider, whose transactions do nothing and raise no event.</summary>
internal sealed class InMemoryCommits(IDbContextTransactionManager inner, DbContext db)
    : IDbContextTransactionManager, ITransactionEnlistmentManager
{
    public IDbContextTransaction? CurrentTransaction => inner.CurrentTransaction;

    public Transaction? EnlistedTransaction => (inner as ITransactionEnlistmentManager)?.EnlistedTransaction;

    private IEnumerable<DbContext> Saves => WatchedContext.Find(db)?.SavesBeforeCommitInMemory() ?? [];

    public static IDbContextTransactionManager Create(IServiceProvider services)
    {
        var own = ReplacedServices.Create<IDbContextTransactionManager>(services, services.GetRequiredService<IDbContextOptions>());
        if (own is IRelationalTransactionManager) return own;
        return new InMemoryCommits(own, services.GetRequiredService<ICurrentDbContext>().Context);
    }

    public IDbContextTransaction BeginTransaction() => new Begun(this, inner.BeginTransaction().TransactionId);

    public async Task<IDbContextTransaction> BeginTransactionAsync(CancellationToken cancellationToken = default) =>
        new Begun(this, (await inner.BeginTransactionAsync(cancellationToken).ConfigureAwait(false)).TransactionId);

    public void CommitTransaction() => LastCheck.Save(Saves);

    public async Task CommitTransactionAsync(CancellationToken cancellationToken = default)
    {
        foreach (var context in Saves) await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
    }

    public void RollbackTransaction() => inner.RollbackTransaction();

    public Task RollbackTransactionAsync(CancellationToken cancellationToken = default) =>
        inner.RollbackTransactionAsync(cancellationToken);

    public void EnlistTransaction(Transaction? transaction) => ((ITransactionEnlistmentManager)inner).EnlistTransaction(transaction);

    public void ResetState() => inner.ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default) => inner.ResetStateAsync(cancellationToken);

    private sealed class Begun(InMemoryCommits commits, Guid id) : IDbContextTransaction
    {
        public Guid TransactionId => id;

        public void Commit() => commits.CommitTransaction();

        public Task CommitAsync(CancellationToken cancellationToken = default) => commits.CommitTransactionAsync(cancellationToken);

        public void Rollback() => commits.RollbackTransaction();

        public Task RollbackAsync(CancellationToken cancellationToken = default) => commits.RollbackTransactionAsync(cancellationToken);

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
