using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using RocketAspire.Client;
using RocketAspire.Testing.Hosts;

namespace RocketAspire.Testing.Chaos;

/// <summary>Makes the commits of EF Core crash points, and keeps a crashed instance away from its database.</summary>
internal static class CommitWatch
{
    private const string Library = "Microsoft.EntityFrameworkCore";
    private const string Committing = Library + ".Database.Transaction.TransactionCommitting";
    private const string Committed = Library + ".Database.Transaction.TransactionCommitted";
    private const string Executing = Library + ".Database.Command.CommandExecuting";
    private const string Executed = Library + ".Database.Command.CommandExecuted";
    private const string Saved = Library + ".Update.SaveChangesCompleted";

    private static readonly Lazy<IDisposable> Subscription = new(static () => LibraryEvents.Find(Library, static listener =>
        LibraryEvents.Listen(listener, static name => name is Committing or Committed or Executing or Executed or Saved, OnEvent)));

    // The crash point behind each commit that is under way. The key is its transaction, or the context of a statement without one. They
    // differ because an interceptor can run statements between the two events of a transaction's commit.
    private static readonly ConditionalWeakTable<object, Action> Open = [];

    /// <summary>It listens until the process ends, and ignores all work outside of an instance.</summary>
    public static void Start() => _ = Subscription.Value;

    private static void OnEvent(string name, object data)
    {
        if (ClientScope.Current is not ServiceInstance instance || LibraryEvents.Read(data, "Context") is not { } context) return;
        var transaction = name is Committing or Committed ? LibraryEvents.Read(data, "Transaction") as DbTransaction : null;
        var key = transaction ?? context;
        if (name is Committing or Executing)
        {
            instance.Points.ThrowIfDead();
            Open.Remove(key);
            if (name == Executing && !CommitsByItself(data)) return;
            var connection = transaction?.Connection ?? LibraryEvents.Read(data, "Connection") as DbConnection;
            var after = instance.Points.BeforeCommit(connection, transaction);
            if (after is not null) Open.Add(key, after);
        }
        // A save reads its results after the command, and SQLite commits only then.
        else if (name != Executed || IsNonQuery(data))
        {
            Open.Remove(key, out var after);
            after?.Invoke();
        }
    }

    /// <summary>EF begins no transaction for a change that needs only one statement.</summary>
    private static bool CommitsByItself(object command) =>
        LibraryEvents.Read(command, "Command") is DbCommand { Transaction: null } && Transaction.Current is null
        && LibraryEvents.Read(command, "CommandSource")?.ToString() is var source
        && (source == "SaveChanges" || (source != "Migrations" && IsNonQuery(command)));

    private static bool IsNonQuery(object command) => LibraryEvents.Read(command, "ExecuteMethod")?.ToString() == "ExecuteNonQuery";
}
