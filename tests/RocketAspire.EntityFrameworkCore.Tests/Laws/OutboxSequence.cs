using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

/// <summary>A drawn sequence of EF calls on one context, with a model of what the outbox owes for it.</summary>
internal sealed class OutboxSequence(ShopDb db, int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<Message> _messages = [];
    private readonly List<string> _steps = [];

    // The epoch of each savepoint of the transaction, which is also a part of its name.
    private readonly List<int> _savepoints = [];

    // Each message notes the epoch of its last change. A transaction and a savepoint begin a new one.
    private int _epoch;
    private int _transactionEpoch;
    private int _lastId = seed * 100;
    private bool _hasUndoneWork;

    // EF doesn't name savepoints in its events, so the outbox can only warn after a call for another one than the last.
    private bool _hasSkippedSavepoint;

    private enum State
    {
        Tracked,
        Saved,
        Committed,

        /// <summary>A rollback or Clear has released the outbox from storing it.</summary>
        Withdrawn,
    }

    private bool IsInTransaction => db.Database.CurrentTransaction is not null;

    public static Task<int> InsertOrderAsync(ShopDb db, int id)
    {
        var sql = $"INSERT INTO {new SqlNames(db, typeof(Order)).Table} VALUES ({id})";
        return db.Database.ExecuteSqlRawAsync(sql);
    }

    public async Task RunAsync()
    {
        // The event also reports the saves that a commit causes.
        db.SavedChanges += (_, _) => NoteSaved();
        for (var count = _random.Next(4, 20); count > 0; count--)
        {
            var (name, step) = Draw();
            _steps.Add(name);
            try
            {
                await step();
            }
            catch (InvalidOperationException e) when (e.Message.Contains("ChangeTracker.Clear()", StringComparison.Ordinal))
            {
                _steps.Add("(refused)");
                Assert.True(_hasUndoneWork, $"seed {seed}: a guard throws without a rollback, after {string.Join(", ", _steps)}");
                NoteSaved();
            }
        }

        if (IsInTransaction) await EndAsync(rollsBack: false);
        DomainEvents.Forget(db);
    }

    /// <param name="stored">The ids in the outbox's messages.</param>
    /// <param name="warnings">What the context has logged until its end.</param>
    public void Check(List<int> stored, List<int> orders, IReadOnlyList<string> warnings)
    {
        foreach (var message in _messages)
        {
            var (copies, hasOrder) = (stored.Count(id => id == message.Id), orders.Contains(message.Id));
            Require(copies <= 1, "is stored twice");
            Require(!message.GoesWithRollback || copies == 0, "is stored after its rollback");
            Require(message.State != State.Committed || copies == 1, "is lost at a commit");
            Require(!(message.HasEntity && hasOrder) || copies == 1, "is lost, and its entity is stored");
            Require(copies == 0 || hasOrder || Warns("may announce a change"), "is stored without its order, and without a warning");
            Require(!message.FollowsSave || copies == 0 || hasOrder || _hasSkippedSavepoint, "is stored, and its save is undone");
            Require(!message.FollowsSave || copies == 1 || !hasOrder || IsLossReported(), "is lost after its save, without a warning");
            Require(!message.IsLeftByCommit || copies == 1 || !hasOrder || IsLossReported(), "is lost after a commit, without a warning");
            Require(message.State != State.Tracked || message.HasFailed || Warns("hasn't saved"), "ends unsaved, and without a warning");

            void Require(bool holds, string otherwise) =>
                Assert.True(holds, $"seed {seed}: message {message.Id} {otherwise}, after {string.Join(", ", _steps)}");
        }

        bool IsLossReported() => Warns("hasn't saved") || Warns("without message");

        bool Warns(string text) => warnings.Any(line => line.Contains(text, StringComparison.Ordinal));
    }

    private (string Name, Func<Task> Step) Draw() => _random.Next(23) switch
    {
        19 => ("entity with an event before its save", () => RunNow(() => AddWithEvent(isAfterSave: false))),
        20 or 21 => ("entity with an event after its save", () => RunNow(() => AddWithEvent(isAfterSave: true))),
        0 or 1 => ("entity", () => RunNow(() => Publish(hasEntity: true))),
        2 or 3 => ("statement", PublishAfterStatementAsync),
        4 => ("event", () => RunNow(() => DomainEvents.Raise(db, () => Publish(hasEntity: true)))),
        5 or 22 => ("save", () => db.SaveChangesAsync()),
        6 => ("synchronous save", () => RunNow(() => db.SaveChanges())),
        7 => ("failed save", FailToSaveAsync),
        8 => _random.Next(2) == 0 ? ("clear", () => RunNow(Clear)) : ("update", UpdateAsync),
        _ when !IsInTransaction => ("begin", BeginAsync),
        9 or 10 => ("commit", () => CommitAsync(db.Database.CommitTransactionAsync())),
        11 => ("synchronous commit", () => CommitAsync(RunNow(db.Database.CommitTransaction))),
        12 => ("rollback", () => EndAsync(rollsBack: true)),
        13 => ("dispose", () => EndAsync(rollsBack: false)),
        14 or 15 => ("savepoint", CreateSavepointAsync),
        _ when _savepoints.Count == 0 => ("savepoint", CreateSavepointAsync),
        _ => DrawEndOfSavepoint(_random.Next(_savepoints.Count)),
    };

    private (string Name, Func<Task> Step) DrawEndOfSavepoint(int index) => _random.Next(3) == 0
        ? ($"release of savepoint {index + 1}", () => ReleaseSavepointAsync(index))
        : ($"rollback to savepoint {index + 1}", () => RollBackToSavepointAsync(index));

    private static Task RunNow(Action step)
    {
        step();
        return Task.CompletedTask;
    }

    private int Publish(bool hasEntity)
    {
        _lastId++;
        Publish(_lastId, hasEntity, followsSave: false);
        if (hasEntity) db.Add(new Order(_lastId));
        return _lastId;
    }

    private void Publish(int id, bool hasEntity, bool followsSave)
    {
        var messageId = db.Publish(new OrderPlaced(id));
        var row = db.ChangeTracker.Entries<OutboxRow>().Single(entry => entry.Entity.MessageId == messageId).Entity;
        _messages.Add(new(id, row, hasEntity, followsSave) { Epoch = _epoch });
    }

    private void AddWithEvent(bool isAfterSave)
    {
        _lastId++;
        var order = db.Add(new Order(_lastId)).Entity;
        Action<DbContext, Action> raise = isAfterSave ? DomainEvents.Raise : DomainEvents.RaiseBeforeSave;
        raise(db, () => Publish(order.Id, hasEntity: !isAfterSave, followsSave: isAfterSave));
    }

    /// <summary>The database gives a row its id.</summary>
    private void NoteSaved() => Change(State.Tracked, IsInTransaction ? State.Saved : State.Committed, static one => one.Row.Id > 0);

    private Task<int> PublishAfterStatementAsync() => InsertOrderAsync(db, Publish(hasEntity: false));

    private Task<int> UpdateAsync() => db.Parcels.ExecuteUpdateAsync(static set => set.SetProperty(static parcel => parcel.OrderId, 0));

    /// <summary>The deletion of a row that doesn't exist is a conflict, and its reload detaches it.</summary>
    private async Task FailToSaveAsync()
    {
        var wrong = db.Remove(new Order(-1));
        try
        {
            await db.SaveChangesAsync();
        }
        catch (DbUpdateConcurrencyException)
        {
            _messages.ForEach(static one => one.HasFailed = true);
        }
        finally
        {
            await wrong.ReloadAsync();
        }
    }

    private void Clear()
    {
        db.ChangeTracker.Clear();
        DomainEvents.Forget(db);
        Change(State.Tracked, State.Withdrawn, static _ => true);
    }

    private async Task BeginAsync()
    {
        await db.Database.BeginTransactionAsync();
        _epoch++;
        _transactionEpoch = _epoch;
        _savepoints.Clear();
    }

    private async Task CommitAsync(Task commit)
    {
        await commit;
        // A commit leaves its messages for the next save only if other changes are unsaved, or if they belong to failed work.
        if (!db.ChangeTracker.Entries<Order>().Any(static order => order.State == EntityState.Added))
            Change(State.Tracked, State.Committed, static one => !one.HasFailed && !one.PrecedesFailure);
        foreach (var left in _messages.Where(static one => one.State == State.Tracked)) left.IsLeftByCommit = true;
        Change(State.Saved, State.Committed, static _ => true);
    }

    private async Task EndAsync(bool rollsBack)
    {
        var transaction = db.Database.CurrentTransaction!;
        var hasOnlyMessages = db.ChangeTracker.Entries<Order>().All(static order => order.State == EntityState.Unchanged);
        foreach (var message in _messages.Where(one => one.State == State.Tracked && one.Epoch >= _transactionEpoch))
            message.GoesWithRollback = hasOnlyMessages;
        if (rollsBack) await transaction.RollbackAsync();
        await transaction.DisposeAsync();
        WithdrawSince(_transactionEpoch);
        _messages.ForEach(static one => one.PrecedesFailure = true);
    }

    private async Task CreateSavepointAsync()
    {
        await db.Database.CurrentTransaction!.CreateSavepointAsync($"drawn{_epoch + 1}");
        _epoch++;
        _savepoints.Add(_epoch);
    }

    private async Task RollBackToSavepointAsync(int index)
    {
        await db.Database.CurrentTransaction!.RollbackToSavepointAsync($"drawn{_savepoints[index]}");
        WithdrawSince(_savepoints[index]);
        _hasSkippedSavepoint |= index < _savepoints.Count - 1;
        _savepoints.RemoveRange(index + 1, _savepoints.Count - index - 1);
    }

    private async Task ReleaseSavepointAsync(int index)
    {
        await db.Database.CurrentTransaction!.ReleaseSavepointAsync($"drawn{_savepoints[index]}");
        _hasSkippedSavepoint |= index < _savepoints.Count - 1;
        _savepoints.RemoveRange(index, _savepoints.Count - index);
    }

    private void WithdrawSince(int epoch)
    {
        _hasUndoneWork = true;
        Change(State.Tracked, State.Withdrawn, one => one.Epoch >= epoch);
        Change(State.Saved, State.Withdrawn, one => one.Epoch >= epoch);
    }

    private void Change(State from, State to, Func<Message, bool> isMeant)
    {
        foreach (var message in _messages.Where(one => one.State == from && isMeant(one))) (message.State, message.Epoch) = (to, _epoch);
    }

    /// <param name="FollowsSave">An interceptor has published it after the save of its order.</param>
    private sealed record Message(int Id, OutboxRow Row, bool HasEntity, bool FollowsSave)
    {
        public State State { get; set; }

        public int Epoch { get; set; }

        public bool IsLeftByCommit { get; set; }

        public bool PrecedesFailure { get; set; }

        public bool GoesWithRollback { get; set; }

        public bool HasFailed { get; set; }
    }
}
