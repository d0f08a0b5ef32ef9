using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;

namespace RocketAspire.Proxy.Transactions;

/// <summary>
/// Registers this proxy at the brokers as a producer of each topic with transactions, so that they send it their transaction checks.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/transaction/ClusterTransactionService.java
/// </remarks>
internal sealed class ProducerHeartbeats(ClusterKnowledge cluster, ClientTable clients, ILogger logger)
{
    private const int MaxGroupsAtOnce = 100;

    private readonly string _clientId = $"rocketaspire-proxy@{Guid.NewGuid():N}";
    private readonly Lock _gate = new();
    private HashSet<string> _told = new(StringComparer.Ordinal);

    /// <summary>Sends a heartbeat to every master. An unreachable one gets the next.</summary>
    public async Task TellAsync(CancellationToken cancellationToken)
    {
        var topics = clients.TransactionTopics();
        var gone = Exchange(topics);
        if (topics.Count == 0 && gone.Count == 0) return;
        try
        {
            var masters = await cluster.MastersAsync(cancellationToken).ConfigureAwait(false);
            await Task.WhenAll(masters.Select(address => TellAsync(address, topics, gone, cancellationToken))).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            Log.ProducerHeartbeatFailed(logger, "name servers", e.Message);
        }
    }

    /// <summary>The topics to which no producer sends any more.</summary>
    private List<string> Exchange(IReadOnlyCollection<string> topics)
    {
        lock (_gate)
        {
            List<string> gone = [.. _told.Except(topics, StringComparer.Ordinal)];
            _told = new(topics, StringComparer.Ordinal);
            return gone;
        }
    }

    private async Task TellAsync(string address, IReadOnlyCollection<string> topics, List<string> gone, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var part in topics.Chunk(MaxGroupsAtOnce))
            {
                var body = new HeartbeatData { ClientId = _clientId, Producers = part }.Encode();
                var request = RemotingCommand.CreateRequest(RequestCode.HeartBeat, body: body);
                await cluster.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            }
            foreach (var topic in gone)
            {
                var fields = new UnregisterClientRequestHeader(_clientId, topic, null).ToExtFields();
                var request = RemotingCommand.CreateRequest(RequestCode.UnregisterClient, fields);
                await cluster.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            Log.ProducerHeartbeatFailed(logger, address, e.Message);
        }
    }
}
