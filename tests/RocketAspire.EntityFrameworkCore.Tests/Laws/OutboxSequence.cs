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
        // The events also report the saves that a commit causes.
        db.SavedChanges += (_, _) => Change(State.Tracked, IsInTransaction ? State.Saved : State.Committed, static one => one.IsInSave);
        db.SavingChanges += (_, _) => _messages.ForEach(static one => one.IsInSave = true);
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
            Require(message.State != State.Committed || copies == 1, "is lost at a commit");
            Require(!(message.HasEntity && hasOrder) || copies == 1, "is lost, and its entity is stored");
            Require(copies == 0 || hasOrder || Warns("may announce a change"), "is stored without its order, and without a warning");
            Require(message.State != State.Tracked || message.HasFailed || Warns("hasn't saved"), "ends unsaved, and without a warning");

            void Require(bool holds, string otherwise) =>
                Assert.True(holds, $"seed {seed}: message {message.Id} {otherwise}, after {string.Join(", ", _steps)}");
        }

        bool Warns(string text) => warnings.Any(line => line.Contains(text, StringComparison.Ordinal));
    }

    private (string Name, Func<Task> Step) Draw() => _random.Next(19) switch
    {
        0 or 1 => ("entity", () => RunNow(() => Publish(hasEntity: true))),
        2 or 3 => ("statement", PublishAfterStatementAsync),
        4 => ("event", () => RunNow(() => DomainEvents.Raise(db, () => Publish(hasEntity: true)))),
        5 => ("save", () => db.SaveChangesAsync()),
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
        var id = (seed * 100) + _messages.Count + 1;
        db.Publish(new OrderPlaced(id));
        if (hasEntity) db.Add(new Order(id));
        _messages.Add(new(id, hasEntity) { Epoch = _epoch });
        return id;
    }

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
        Change(State.Tracked, State.Committed, static _ => true);
        Change(State.Saved, State.Committed, static _ => true);
    }

    private async Task EndAsync(bool rollsBack)
    {
        var transaction = db.Database.CurrentTransaction!;
        if (rollsBack) await transaction.RollbackAsync();
        await transaction.DisposeAsync();
        WithdrawSince(_transactionEpoch);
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
        _savepoints.RemoveRange(index + 1, _savepoints.Count - index - 1);
    }

    private async Task ReleaseSavepointAsync(int index)
    {
        await db.Database.CurrentTransaction!.ReleaseSavepointAsync($"drawn{_savepoints[index]}");
        _savepoints.RemoveRange(index, _savepoints.Count - index);
    }

    private void WithdrawSince(int epoch)
    {
        Change(State.Tracked, State.Withdrawn, one => one.Epoch >= epoch);
        Change(State.Saved, State.Withdrawn, one => one.Epoch >= epoch);
    }

    private void Change(State from, State to, Func<Message, bool> isMeant)
    {
        foreach (var message in _messages.Where(one => one.State == from && isMeant(one))) (message.State, message.Epoch) = (to, _epoch);
    }

    private sealed record Message(int Id, bool HasEntity)
    {
        public State State { get; set; }

        public int Epoch { get; set; }

        /// <summary>False for a message that an event has published after the last save wrote.</summary>
        public bool IsInSave { get; set; }

        public bool HasFailed { get; set; }
    }
}
