using RocketAspire.Client;

namespace RocketAspire.Console.Cluster;

/// <param name="Problem">Why the controller didn't answer; null when it did.</param>
public sealed record ControllerState(string Address, bool IsLeader, string? Problem);

/// <summary>Reads the controllers and what their leader knows about the replicas. Only the reader calls it.</summary>
internal sealed class ControllerReader
{
    /// <summary>The addresses come from the settings of the nodes, which rarely change.</summary>
    private static readonly TimeSpan FindInterval = TimeSpan.FromMinutes(5);

    private IReadOnlyList<string> _addresses = [];
    private DateTimeOffset _foundAt;
    private int _masters;

    public async Task<ClusterSnapshot> ReadAsync(RocketMQAdmin admin, ClusterSnapshot now, CancellationToken cancellationToken)
    {
        if (now.At - _foundAt > FindInterval || now.Masters.Count > _masters)
        {
            _foundAt = now.At;
            var (found, _) = await ClusterAnswer.OfAsync(admin.Controllers.FindAsync(cancellationToken)).ConfigureAwait(false);
            // While no broker answers, no setting names the controllers, and their state matters most.
            if (found is { Count: > 0 } || now.Masters.Count > 0) _addresses = found ?? _addresses;
        }

        _masters = now.Masters.Count;
        var controllers = await Task.WhenAll(_addresses.Select(async address =>
        {
            var (status, failure) = await ClusterAnswer.OfAsync(admin.Controllers.GetStatusAsync(address, cancellationToken))
                .ConfigureAwait(false);
            return new ControllerState(address, status?.IsLeader ?? false, failure?.Message);
        })).ConfigureAwait(false);
        var groups = now.Groups.Select(static one => one.Name);
        var (replicas, _) = Array.Find(controllers, static one => one.IsLeader) is { Address: var leader }
            ? await ClusterAnswer.OfAsync(admin.Controllers.GetReplicasAsync(leader, groups, cancellationToken)).ConfigureAwait(false)
            : default;
        return now with { Controllers = controllers, Replicas = replicas ?? new Dictionary<string, GroupReplicas>() };
    }
}
