using System.Runtime.CompilerServices;

namespace RocketAspire.Hosting.Survival;

/// <summary>The test's callbacks, without the type of its ids.</summary>
internal sealed record OrderCallbacks(
    Func<object?> NewId, Func<object, CancellationToken, Task<bool>> Place, Func<object, CancellationToken, Task<int>> CountEffects)
{
    /// <summary>The last number of each AppHost.</summary>
    private static readonly ConditionalWeakTable<IServiceProvider, StrongBox<int>> LastNumbers = [];

    public static OrderCallbacks Of<TId>(
        Func<TId> newId, Func<TId, CancellationToken, Task<bool>> place, Func<TId, CancellationToken, Task<int>> countEffects) =>
        new(() => newId(), (id, token) => place((TId)id, token), (id, token) => countEffects((TId)id, token));

    /// <summary>Numbers begin at a random one, so that they meet neither the test's own orders nor those in a kept database.</summary>
    public static int NextNumberOf(IServiceProvider host)
    {
        var last = LastNumbers.GetValue(host, static _ => new(Random.Shared.Next(1_000, 100_000) * 10_000));
        return Interlocked.Increment(ref last.Value);
    }
}
