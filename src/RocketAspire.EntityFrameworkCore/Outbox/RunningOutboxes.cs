using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Logging;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Finds a log for a context that was made with <c>new</c>.</summary>
internal static class RunningOutboxes
{
    private static readonly ConditionalWeakTable<OutboxTarget, string> Databases = [];

    public static void Add(OutboxTarget target, DbContext db)
    {
        if (ConnectionStringOf(db) is { } database) Databases.AddOrUpdate(target, database);
    }

    public static void Remove(OutboxTarget target) => Databases.Remove(target);

    /// <summary>Returns the context's own log, or else that of an outbox of this process on the same database.</summary>
    public static ILogger LoggerFor(DbContext db)
    {
        var own = db.GetService<ILoggerFactory>().CreateLogger(OutboxMonitor.MeterName);
        if (own.IsEnabled(LogLevel.Warning)) return own;
        var database = ConnectionStringOf(db);
        return Databases.FirstOrDefault(one => one.Value == database).Key?.Logger ?? own;
    }

    private static string? ConnectionStringOf(DbContext db) =>
        db.GetService<IDbContextOptions>().Extensions.OfType<RelationalOptionsExtension>().FirstOrDefault()?.ConnectionString;
}
