using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Keeps the scope of a context between two statements, because a new context costs more than a short statement.</summary>
/// <remarks>The context is renewed after a failure, and after a few seconds, because its password may change.</remarks>
internal sealed class KeptContext : IAsyncDisposable
{
    private static readonly TimeSpan LongestUse = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private ContextScope? _idle;
    private bool _hasEnded;

    /// <summary>Null: none is kept, or another statement is using it.</summary>
    public async ValueTask<ContextScope?> TakeAsync()
    {
        var scope = Remove();
        if (scope is null || Stopwatch.GetElapsedTime(scope.CreatedAt) < LongestUse) return scope;
        await scope.Services.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>False: the caller must dispose the scope.</summary>
    public bool Keep(ContextScope scope)
    {
        lock (_gate)
        {
            if (_hasEnded || _idle is not null) return false;
            _idle = scope;
            return true;
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate) _hasEnded = true;
        return Remove()?.Services.DisposeAsync() ?? default;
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

internal sealed record ContextScope(AsyncServiceScope Services)
{
    public long CreatedAt { get; } = Stopwatch.GetTimestamp();
}
