using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Client.Admin;

namespace RocketAspire.Operations;

/// <summary>Makes a change on several nodes, and accepts it only when each node shows the result.</summary>
/// <remarks>
/// Apache's nodes answer with success for values that they can't read and for fields of later releases, and a slave accepts changes that
/// its master never sees. Offsets of connected clients, passwords of ACL 2.0 and the cleaning of files can't be read back at once.
/// </remarks>
internal static class ReadBack
{
    /// <summary>Some nodes apply a change a moment after their answer.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <param name="failure">What the error says first, such as "topic Orders was not changed on all brokers".</param>
    /// <param name="check">Reads the node and returns what is not in force there; null when all is.</param>
    /// <exception cref="RocketMQPartialChangeException">A node refused the change, didn't answer, or doesn't show it.</exception>
    public static Task OnEachAsync(
        OperationContext call, string failure, IEnumerable<string> addresses, Func<string, Task> make,
        Func<string, Task<OperationException?>> check) =>
        AdminCalls.OnEachAsync(failure, [.. addresses], async address =>
        {
            await make(address).ConfigureAwait(false);
            if (await UntilAsync(call, () => check(address)).ConfigureAwait(false) is { } problem) throw problem;
        });

    /// <summary>Checks nodes that one call of the admin client has changed.</summary>
    public static Task CheckEachAsync(
        OperationContext call, string failure, IEnumerable<string> addresses, Func<string, Task<OperationException?>> check) =>
        OnEachAsync(call, failure, addresses, static _ => Task.CompletedTask, check);

    /// <summary>Repeats a check for a short time, and returns its last problem.</summary>
    public static async Task<T?> UntilAsync<T>(OperationContext call, Func<Task<T?>> check) where T : class
    {
        for (var begin = Stopwatch.GetTimestamp(); ; await Task.Delay(Pause, call.Token).ConfigureAwait(false))
        {
            // A slow check counts only when it began after the limit.
            var isLast = Stopwatch.GetElapsedTime(begin) > Limit;
            var problem = await check().ConfigureAwait(false);
            if (problem is null || isLast) return problem;
        }
    }

    /// <summary>Returns the first value that a node doesn't show as wanted.</summary>
    public static OperationException? FirstDifference(
        string node, params IEnumerable<(string Name, object? Wanted, object? Shown)> values) =>
        values.Where(static one => !Equals(one.Wanted, one.Shown))
            .Select(one => new OperationException(Refusals.NotInForce, node, one.Name, $"{one.Shown ?? "-"}")).FirstOrDefault();
}
