using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Gives each piece of background work a context of the application. Only the relay keeps its scope for the next one.</summary>
internal sealed class ContextSource(IServiceProvider services, Type type)
{
    private readonly AsyncLocal<KeptContext?> _kept = new();

    public string Name => type.Name;

    /// <summary>Returns the remedy when the error says that the database lacks one of the tables, and otherwise null.</summary>
    public static string? WhyTableIsMissing(DbContext db, Exception error)
    {
        // The codes are those of PostgreSQL and MySQL, and the texts those of SQLite and SQL Server.
        if (error.GetBaseException() is not DbException cause
            || !(cause.SqlState is "42P01" or "42S02" || Names("no such table") || Names("Invalid object name")))
        {
            return null;
        }

        Type[] rows = [typeof(OutboxLeaseRow), typeof(OutboxRow), typeof(InboxRow)];
        return rows.Select(row => db.Model.FindEntityType(row)?.GetTableName()).OfType<string>().FirstOrDefault(Names) is { } table
            ? $"the database of {db.GetType().Name} lacks the table {table}: add a migration (dotnet ef migrations add RocketMQ) and "
                + "apply it (dotnet ef database update). EnsureCreated adds no table to a database that exists"
            : null;

        bool Names(string text) => cause.Message.Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Lets the caller's further work share this context. Not for a request, which may select its own database.</summary>
    public void Use(KeptContext context) => _kept.Value = context;

    /// <summary>Checks the registration and the model, but not the database, whose migration may run after the start.</summary>
    public Task CheckAsync(Action<DbContext> check) => InScopeAsync(scope =>
    {
        ModelCheck.HasTables(scope.Db);
        check(scope.Db);
        return Task.FromResult(true);
    });

    public Task RunAsync(Func<DbContext, Task> work) => RunAsync(async db =>
    {
        await work(db).ConfigureAwait(false);
        return true;
    });

    public Task<T> RunAsync<T>(Func<DbContext, Task<T>> work) => InScopeAsync(async scope =>
    {
        SqliteFile.Demand(scope.Db);
        if (_kept.Value is { } kept) await kept.ConnectAsync(scope).ConfigureAwait(false);
        await SqlServerLocks.ResetIsolationAsync(scope.Db).ConfigureAwait(false);
        return await work(scope.Db).ConfigureAwait(false);
    });

    private async Task<T> InScopeAsync<T>(Func<ContextScope, Task<T>> work)
    {
        // Each poll would otherwise be a trace of its own.
        using var untraced = SuppressInstrumentationScope.Begin();
        ClientScope.Current?.BeginHousekeeping();
        var kept = _kept.Value;
        var scope = kept is null ? null : await kept.TakeAsync().ConfigureAwait(false);
        scope ??= await CreateAsync().ConfigureAwait(false);
        try
        {
            return await work(scope).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            kept = null;
            if (WhyTableIsMissing(scope.Db, e) is { } remedy) throw new InvalidOperationException(remedy, e);
            throw;
        }
        finally
        {
            await (kept?.ReturnAsync(scope) ?? scope.Services.DisposeAsync()).ConfigureAwait(false);
        }
    }

    private async ValueTask<ContextScope> CreateAsync()
    {
        var scope = services.CreateAsyncScope();
        try
        {
            return new(scope, (DbContext?)scope.ServiceProvider.GetService(type) ?? throw new InvalidOperationException(
                $"the outbox or inbox needs {Name} as a service: add it with AddDbContext, AddDbContextPool or an Aspire integration"));
        }
        catch
        {
            await scope.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
