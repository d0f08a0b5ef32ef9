using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting;

/// <summary>
/// Registers the proxy at the masters as a producer of each group that has sent a transactional message through it, so that they send
/// their checks here. A heartbeat alone doesn't add a group, and a group is removed when it has no member.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/transaction/ClusterTransactionService.java
/// </remarks>
internal sealed class TransactionGroups(
    RemotingClient brokers,
    ClusterKnowledge cluster,
    Members members,
    ILogger logger,
    CancellationToken stopping
)
{
    private const int MaxGroups = 10_000;
    private const int MaxGroupsPerHeartbeat = 100;

    private readonly string _clientId = $"rocketaspire-proxy@{Guid.NewGuid():N}";
    private readonly ConcurrentDictionary<string, byte> _groups = new(StringComparer.Ordinal);

    /// <summary>Registers a new group at once, because a broker with a short check interval would give its message up.</summary>
    /// <remarks>Apache's proxy takes up to 20 s for that.</remarks>
    public void Add(string group)
    {
        if (!_groups.ContainsKey(group) && _groups.Count < MaxGroups && _groups.TryAdd(group, 0)) _ = RegisterAsync([group]);
    }

    public void RemoveAbsent()
    {
        foreach (var (group, _) in _groups)
            if (!members.HasProducer(group)) _groups.TryRemove(group, out _);
    }

    public Task RepeatAsync()
    {
        RemoveAbsent();
        return _groups.IsEmpty ? Task.CompletedTask : RegisterAsync([.. _groups.Keys]);
    }

    private async Task RegisterAsync(string[] groups)
    {
        try
        {
            var masters = await cluster.MastersAsync(stopping).ConfigureAwait(false);
            await Task.WhenAll(masters.Select(master => RegisterAsync(master, groups))).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e) || stopping.IsCancellationRequested)
        {
            if (!stopping.IsCancellationRequested) Log.ProducerHeartbeatFailed(logger, "A broker", e.Message);
        }
    }

    private async Task RegisterAsync(string master, string[] groups)
    {
        foreach (var part in groups.Chunk(MaxGroupsPerHeartbeat))
        {
            var body = new HeartbeatData { ClientId = _clientId, Producers = part }.Encode();
            var request = RemotingCommand.CreateRequest(RequestCode.HeartBeat, body: body);
            var answer = await brokers.InvokeAsync(master, request, Forwarder.DefaultTimeout, stopping).ConfigureAwait(false);
            if (answer.Code != ResponseCode.Success) Log.ProducerHeartbeatFailed(logger, master, answer.Remark ?? $"code {answer.Code}");
        }
    }
}
