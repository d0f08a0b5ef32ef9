using RocketAspire.Client;
using RocketAspire.Console.Messages;

namespace RocketAspire.Console.Finding;

/// <summary>Finds connected consumers by their id or address. Brokers list clients by group, so each group needs a request.</summary>
public sealed class ClientFinder : IDisposable
{
    private const int MaxRequests = 8;

    private readonly Lock _gate = new();
    private readonly List<(string Group, ClientConnection Client)> _found = [];

    public BackgroundWork Work { get; } = new();

    public IReadOnlyList<(string Group, ClientConnection Client)> Found
    {
        get
        {
            lock (_gate) return [.. _found.OrderBy(static one => (one.Group, one.Client.ClientId))];
        }
    }

    /// <param name="admin">The cluster. Brokers that don't answer are skipped.</param>
    public Task RunAsync(RocketMQAdmin admin, IReadOnlyList<GroupSummary> groups, string text, Func<Exception, string?> describe)
    {
        var done = 0;
        Work.Advance(0, groups.Count);
        return Work.RunAsync(async stop =>
        {
            var limit = new ParallelOptions { MaxDegreeOfParallelism = MaxRequests, CancellationToken = stop };
            await Parallel.ForEachAsync(groups, limit, async (group, cancelled) =>
            {
                var clients = await admin.Groups.GetConnectionsAsync(group.Name, cancelled).ConfigureAwait(false);
                foreach (var client in clients?.Connections ?? [])
                {
                    if (!Matches(client.ClientId, text) && !Matches(client.ClientAddr, text)) continue;
                    lock (_gate) _found.Add((group.Name, client));
                    Work.AddSucceeded();
                }

                Work.Advance(Interlocked.Increment(ref done), groups.Count);
            }).ConfigureAwait(false);
        }, describe);
    }

    public void Dispose() => Work.Dispose();

    private static bool Matches(string value, string text) => value.Contains(text, StringComparison.OrdinalIgnoreCase);
}
