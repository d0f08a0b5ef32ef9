using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

/// <summary>
/// A drawn sequence of EF calls on a context with an outbox, which goes on after each refusal. The database is the model: each
/// Publish in a transaction comes with a row that EF doesn't see, and the message must be stored exactly if that row is. No log counts.
/// </summary>
internal sealed class OutboxSequence(ShopDb db, int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _steps = [];
    private readonly List<string> _savepoints = [];

    // Each pair is a message and an order that must share its fate.
    private readonly List<(int Message, int Order)> _pairs = [];
    private readonly HashSet<int> _ofTransaction = [];

    // Nothing can stop a commit outside of EF. The disposal after it has thrown for these messages.
    private readonly HashSet<int> _reported = [];
    private int _lastId;

    public int Refusals { get; private set; }

    private IDbContextTransaction? Transaction => db.Database.CurrentTransaction;

    public async Task RunAsync()
    {
        for (var count = _random.Next(4, 25); count > 0; count--) await RunAsync(Draw());
        if (Transaction is not null) await RunAsync(("commit", () => Transaction.CommitAsync()));
        if (Transaction is not null) await RunAsync(("dispose", DisposeAsync));
        await RunAsync(("save", () => db.SaveChangesAsync()));
        DomainEvents.Forget(db);
    }

    /// <param name="stored">The ids in the outbox's messages.</param>
    public void Check(List<int> stored, List<int> orders)
    {
        foreach (var (message, order) in _pairs)
        {
            var copies = stored.Count(id => id == message);
            var expected = orders.Contains(order) ? 1 : 0;
            var isReportedLoss = copies == 0 && _reported.Contains(message);
            Assert.True(
                copies == expected || isReportedLoss,
                $"seed {seed}: {copies} of message {message} and {expected} of order {order}, after {string.Join(", ", _steps)}");
        }
    }

    private static Func<Task> Now(Action step) => () =>
    {
        step();
        return Task.CompletedTask;
    };

    private static bool IsRefusal(InvalidOperationException error) =>
        error.Message.Contains("In the outbox of", StringComparison.Ordinal)
        || error.Message.Contains("still tracks", StringComparison.Ordinal);

    private async Task RunAsync((string Name, Func<Task> Run) step)
    {
        _steps.Add(step.Name);
        try
        {
            await step.Run();
        }
        catch (InvalidOperationException e) when (IsRefusal(e))
        {
            _steps.Add("(refused)");
            Refusals++;
            if (step.Name == "raw commit") _reported.UnionWith(_ofTransaction);
            if (_random.Next(2) == 0) await RunAsync(("clear", Now(Clear)));
        }
    }

    private (string Name, Func<Task> Run) Draw() => _random.Next(27) switch
    {
        0 or 1 => ("entity", Now(PublishWithEntity)),
        2 => ("event before the save", Now(() => DomainEvents.RaiseBeforeSave(db, PublishWithEntity))),
        3 => ("event after the save", Now(() => DomainEvents.Raise(db, PublishWithEntity))),
        4 or 5 or 6 => ("save", () => db.SaveChangesAsync()),
        7 => ("synchronous save", Now(() => db.SaveChanges())),
        8 => ("conflict", FailToSaveAsync),
        9 => ("cancelled save", CancelSaveAsync),
        10 => ("clear", Now(Clear)),
        11 => ("other change", Now(() => db.Add(new Parcel(Id: (seed * 100) + _steps.Count, OrderId: 0)))),
        _ when Transaction is null => ("begin", BeginAsync),
        12 or 13 or 14 or 15 => ("statement", Now(() => Publish())),
        16 => ("commit", () => Transaction.CommitAsync()),
        17 => ("synchronous commit", Now(Transaction.Commit)),
        18 => ("raw commit", CommitOutsideOfEFAsync),
        19 => ("rollback", () => Transaction.RollbackAsync()),
        20 => ("dispose", DisposeAsync),
        21 => ("synchronous dispose", Now(Transaction.Dispose)),
        22 or 23 => ("savepoint", CreateSavepointAsync),
        _ when _savepoints.Count == 0 => ("savepoint", CreateSavepointAsync),
        _ => DrawEndOfSavepoint(_random.Next(_savepoints.Count), releases: _random.Next(3) == 0),
    };

    private (string Name, Func<Task> Run) DrawEndOfSavepoint(int index, bool releases)
    {
        var name = _savepoints[index];
        var kept = releases ? index : index + 1;
        _savepoints.RemoveRange(kept, _savepoints.Count - kept);
        return releases
            ? ($"release of savepoint {index + 1}", () => Transaction!.ReleaseSavepointAsync(name))
            : ($"rollback to savepoint {index + 1}", () => Transaction!.RollbackToSavepointAsync(name));
    }

    private int Publish()
    {
        _lastId++;
        db.Publish(new OrderPlaced(_lastId));
        if (Transaction is null) return _lastId;
        using var insert = db.Database.GetDbConnection().CreateCommand();
        insert.Transaction = Transaction.GetDbTransaction();
        insert.CommandText = $"INSERT INTO {new SqlNames(db, typeof(Order)).Table} VALUES ({-_lastId})";
        insert.ExecuteNonQuery();
        _pairs.Add((_lastId, -_lastId));
        _ofTransaction.Add(_lastId);
        return _lastId;
    }

    private void PublishWithEntity()
    {
        var id = Publish();
        db.Add(new Order(id));
        _pairs.Add((id, id));
    }

    /// <summary>The deletion of a row that doesn't exist is a conflict. The application then gives up its orders.</summary>
    private async Task FailToSaveAsync()
    {
        var wrong = db.Remove(new Order(0));
        try
        {
            await db.SaveChangesAsync();
        }
        catch (DbUpdateConcurrencyException)
        {
            foreach (var order in db.ChangeTracker.Entries<Order>().ToList()) order.State = EntityState.Detached;
        }
        finally
        {
            wrong.State = EntityState.Detached;
        }
    }

    private async Task CancelSaveAsync()
    {
        try
        {
            await db.SaveChangesAsync(new CancellationToken(canceled: true));
        }
        catch (OperationCanceledException)
        {
            _steps.Add("(cancelled)");
        }
    }

    private void Clear()
    {
        db.ChangeTracker.Clear();
        DomainEvents.Forget(db);
    }

    private Task BeginAsync()
    {
        _savepoints.Clear();
        _ofTransaction.Clear();
        return db.Database.BeginTransactionAsync();
    }

    private async Task CommitOutsideOfEFAsync()
    {
        await Transaction!.GetDbTransaction().CommitAsync();
        await DisposeAsync();
    }

    private Task DisposeAsync() => Transaction!.DisposeAsync().AsTask();

    private async Task CreateSavepointAsync()
    {
        var name = $"drawn{_steps.Count}";
        await Transaction!.CreateSavepointAsync(name);
        _savepoints.Add(name);
    }
}
