using System.Collections.Concurrent;

namespace RocketAspire.AppHost.Long.Tests.Survival;

/// <summary>The numbered messages behind one cell of the table. Each may arrive more than once.</summary>
internal sealed class Arrivals(int count)
{
    private readonly ConcurrentQueue<int> _numbers = new();

    /// <summary>In the order of their first arrival.</summary>
    public IReadOnlyList<int> Numbers => [.. _numbers.Distinct()];

    public IEnumerable<int> Expected => Enumerable.Range(1, count);

    public bool IsComplete => !Expected.Except(_numbers).Any();

    public void Add(int number) => _numbers.Enqueue(number);

    public override string ToString() => IsComplete ? "all" : $"{Numbers.Count} of {count} ({string.Join(", ", Numbers)})";
}
