using System.Data.Common;

namespace RocketAspire.Testing.Chaos;

/// <summary>Creates the error of a failed commit, in a form that the provider's retries and the service's handlers recognize.</summary>
internal static class CommitFailure
{
    private const string Text = "The commit failed. This is the fault FailedCommit of a chaos test.";
    private const string Marker = "RocketAspire.FailedCommit";
    private const string SerializationFailure = "40001";
    private const string Sqlite = "Microsoft.Data.Sqlite";
    private const int SqliteBusy = 5;

    /// <param name="connection">Null when the database is unknown.</param>
    public static Exception For(DbConnection? connection)
    {
        var provider = connection?.GetType();
        var failure = provider?.Namespace switch
        {
            "Npgsql" => Create(provider, "PostgresException", Text, "ERROR", "ERROR", SerializationFailure),
            Sqlite => Create(provider, "SqliteException", Text, SqliteBusy),
            // The errors of these providers have no public constructor. Their execution strategies also retry after a timeout.
            "Microsoft.Data.SqlClient" or "MySqlConnector" => new TimeoutException(Text, new TransientCommitException()),
            _ => null,
        };
        failure ??= new TransientCommitException();
        failure.Data[Marker] = true;
        return failure;
    }

    public static bool IsSqlite(DbConnection? connection) => connection?.GetType().Namespace == Sqlite;

    public static bool IsInjected(Exception error) => error.Data.Contains(Marker);

    /// <summary>Null when this version of the provider lacks the constructor.</summary>
    private static Exception? Create(Type connection, string name, params object[] arguments)
    {
        var type = connection.Assembly.GetType($"{connection.Namespace}.{name}");
        return type?.GetConstructor(Type.GetTypeArray(arguments))?.Invoke(arguments) as Exception;
    }

    private sealed class TransientCommitException() : DbException(Text)
    {
        public override bool IsTransient => true;

        public override string SqlState => SerializationFailure;
    }
}
