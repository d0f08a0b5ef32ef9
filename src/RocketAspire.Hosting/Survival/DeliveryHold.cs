using RocketAspire.Client;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Keeps messages from running consumers with the groups' <c>consumeEnable</c>, which each release has. A stop of the consumers
/// wouldn't do, because one process may also take the orders.
/// </summary>
internal sealed class DeliveryHold(TestedBrokers brokers)
{
    /// <summary>The groups that a node may still hold.</summary>
    private readonly HashSet<string> _held = new(StringComparer.Ordinal);

    public Task HoldAsync(IReadOnlyCollection<ActiveGroup> groups, CancellationToken token)
    {
        var names = groups.Select(static group => group.Name).ToList();
        _held.UnionWith(names);
        return brokers.UntilAsync(
            "the masters to hold deliveries back", reading => WhyNotSetAsync(TestedBrokers.MastersOf(reading), names, false), token);
    }

    /// <summary>Doesn't wait for the replicas, which may be frozen. <see cref="ReleaseAsync"/> must follow.</summary>
    public Task ReleaseOnMastersAsync(IEnumerable<ActiveGroup> groups, CancellationToken token)
    {
        var names = groups.Select(static group => group.Name).ToList();
        return brokers.UntilAsync(
            "the masters to deliver again", reading => WhyNotSetAsync(TestedBrokers.MastersOf(reading), names, true), token);
    }

    /// <summary>Returns when each node delivers again, because a replica may serve the groups next.</summary>
    public async Task ReleaseAsync(CancellationToken token)
    {
        if (_held.Count == 0) return;
        await brokers.UntilAsync("the brokers to deliver again", reading => WhyNotSetAsync(reading.Brokers, [.. _held], true), token)
            .ConfigureAwait(false);
        _held.Clear();
    }

    /// <summary>Writes the setting where it differs. The next pass reads it back.</summary>
    private static async Task<string?> WhyNotSetAsync(IEnumerable<BrokerReading> nodes, List<string> groups, bool delivers)
    {
        string? reason = null;
        foreach (var node in nodes)
        {
            var table = await node.Groups.ConfigureAwait(false);
            foreach (var name in groups)
            {
                if (table.GetValueOrDefault(name) is not { } config || config.ConsumeEnable == delivers) continue;
                reason = $"group {name} has consumeEnable={(delivers ? "false" : "true")} on {node.Name}";
                try
                {
                    // A request lists only the attributes that change.
                    var changed = config with { ConsumeEnable = delivers, Attributes = null };
                    await MasterTables.WriteAsync(node.Call, node.Address, changed).ConfigureAwait(false);
                }
                catch (RocketMQResponseException) when (!node.Leads)
                {
                    // Our replicas and those of RocketMQ 4 refuse it, and soon copy it. Those of RocketMQ 5 would need a minute for that.
                }
            }
        }

        return reason;
    }
}
