using RocketAspire.Client.Common;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Admin;

/// <summary>Merges what several name servers list for one broker group. Where they disagree about the master, the brokers decide.</summary>
/// <remarks>Two nodes that both say that they are the master are a gap.</remarks>
/// <param name="asksBrokers">False: the first name server that lists a master decides.</param>
internal sealed class GroupRoles(RocketMQConnection connection, bool asksBrokers)
{
    private readonly SilentNodes _silent = new(connection.Options.Time);

    /// <summary>What a node that is listed as a master says about itself. A later value is the better claim.</summary>
    private enum Claim
    {
        Slave,
        Silent,
        Unknown,
        Master,
    }

    public async Task<IReadOnlyList<BrokerEndpoint>> NodesAsync(IReadOnlyList<BrokerData> entries, CancellationToken cancellationToken)
    {
        var nodes = entries
            .SelectMany(static one => one.BrokerAddrs.Select(node => new BrokerEndpoint(one.Cluster, one.BrokerName, node.Key, node.Value)))
            .DistinctBy(static node => (node.BrokerId, node.Address)).OrderBy(static node => node.BrokerId).ToList();
        if (entries.All(one => one.MasterAddress == entries[0].MasterAddress)) return nodes;

        var listed = nodes.FindAll(static node => node.IsMaster);
        var claims = await Task.WhenAll(listed.Select(node => AskAsync(node.Address, cancellationToken))).ConfigureAwait(false);
        var best = claims.Max();
        var masters = listed.Where((_, i) => claims[i] == best && best != Claim.Slave).Take(best == Claim.Master ? listed.Count : 1);
        var former = listed.Select(static node => node with { BrokerId = BrokerView.FormerMaster });
        return [.. masters.Concat(nodes.Except(listed)).Concat(former).DistinctBy(static node => node.Address)];
    }

    /// <summary>Apache's brokers change the role in their settings after an election. The engine's followers add a field instead.</summary>
    private async Task<Claim> AskAsync(string address, CancellationToken cancellationToken)
    {
        if (!asksBrokers) return Claim.Unknown;
        if (_silent.Why(address) is not null) return Claim.Silent;
        try
        {
            var request = RemotingCommand.CreateRequest(RequestCode.GetBrokerConfig);
            var answer = await connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            if (answer.Code != ResponseCode.Success) return Claim.Unknown;
            var isSlave = answer.ExtFields.GetBoolean(SlaveRemarks.FollowsField, false)
                || AdminCalls.Properties(answer).GetValueOrDefault(BrokerConf.BrokerRole.Name) == "SLAVE";
            return isSlave ? Claim.Slave : Claim.Master;
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            _silent.Note(address, e);
            return Claim.Silent;
        }
    }
}
