using RocketAspire.Client;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>
/// Removes the topics and groups that the scenarios of this process leave on a cluster. It goes by their names, because clients and
/// brokers create many of them on the way.
/// </summary>
internal sealed class Leftovers(Cluster cluster, HashSet<string> groupsBefore) : IAsyncDisposable
{
    /// <summary>Differs between processes, so that a run spares the topics of another one.</summary>
    public static string Mark { get; } = "Scenario-" + Guid.NewGuid().ToString("N")[..8];

    /// <summary>Call it before the scenarios, and dispose it after them.</summary>
    public static async Task<Leftovers> WatchAsync(Cluster cluster) => new(cluster, (await ListAsync(cluster)).Groups);

    /// <summary>The names in the tables of all brokers.</summary>
    public static async Task<(HashSet<string> Topics, HashSet<string> Groups)> ListAsync(Cluster cluster)
    {
        await using var connection = new RocketMQConnection(cluster.Options);
        var admin = new RocketMQAdmin(connection);
        var (topics, groups) = (await admin.Topics.ListAsync(), await admin.Groups.ListAsync());
        return ([.. topics.Select(static topic => topic.Name)], [.. groups.Select(static group => group.Name)]);
    }

    public async ValueTask DisposeAsync()
    {
        await using var connection = new RocketMQConnection(cluster.Options);
        var admin = new RocketMQAdmin(connection);
        foreach (var group in (await ListAsync(cluster)).Groups.Except(groupsBefore))
        {
            // The client's admin calls read messages as its default group.
            if (IsOurs(group) || group == MessagePuller.DefaultGroup) await admin.Groups.DeleteAsync(group, withOffsets: true);
        }

        foreach (var topic in (await ListAsync(cluster)).Topics.Where(IsOurs)) await admin.Topics.DeleteAsync(topic);
    }

    private static bool IsOurs(string name) => name.Contains(Mark, StringComparison.Ordinal);
}
