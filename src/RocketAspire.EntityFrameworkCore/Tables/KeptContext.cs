using System.Data;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>
/// Keeps a context between statements, and its connection between those that follow each other at once. Getting both costs more than a
/// short statement.
/// </summary>
/// <remarks>The context is renewed after a failure, and after a few seconds, because its password may change.</remarks>
internal sealed class KeptContext : IAsyncDisposable
{
    private static readonly TimeSpan LongestUse = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private ContextScope? _idle;
    private bool _hasEnded;
    private volatile bool _isWaiting;

    /// <summary>From then on each statement connects by itself, within its own time.</summary>
    public CancellationToken Stopping { get; set; }

    /// <summary>Null: none is kept, or another statement is using it.</summary>
    public async ValueTask<ContextScope?> TakeAsync()
    {
        var scope = Remove();
        if (scope is null || Stopwatch.GetElapsedTime(scope.CreatedAt) < LongestUse) return scope;
        await scope.Services.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    public async Task ConnectAsync(ContextScope scope)
    {
        if (_isWaiting || scope.IsConnected) return;
        try
        {
            await scope.Db.Database.OpenConnectionAsync(Stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // The statement may still have to record a send.
        }
    }

    /// <summary>Keeps the context for the next statement, or disposes it.</summary>
    public ValueTask ReturnAsync(ContextScope scope)
    {
        lock (_gate)
        {
            var mayKeep = !_hasEnded && _idle is null && !(_isWaiting && scope.IsConnected);
            if (mayKeep)
            {
                _idle = scope;
                return default;
            }
        }

        return scope.Services.DisposeAsync();
    }

    /// <summary>Leaves the connection to the application during a wait, because its pool may have no other.</summary>
    public async Task WaitAsync(Func<Task> wait)
    {
        _isWaiting = true;
        try
        {
            if (Remove() is { } scope) await DisconnectAsync(scope).ConfigureAwait(false);
            await wait().ConfigureAwait(false);
        }
        finally
        {
            _isWaiting = false;
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate) _hasEnded = true;
        return Remove()?.Services.DisposeAsync() ?? default;
    }

    /// <summary>If the connection stays open, as one that the application has opened does, this disposes the context.</summary>
    private async Task DisconnectAsync(ContextScope scope)
    {
        // The next statement reports a broken connection.
        await scope.Db.Database.CloseConnectionAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ReturnAsync(scope).ConfigureAwait(false);
    }

    private ContextScope? Remove()
    {
        lock (_gate)
        {
            var scope = _idle;
            _idle = null;
            return scope;
        }
    }
}

internal sealed record ContextScope(AsyncServiceScope Services, DbContext Db)
{
    public long CreatedAt { get; } = Stopwatch.GetTimestamp();

    public bool IsConnected => Db.Database.GetDbConnection().State != ConnectionState.Closed;
}
