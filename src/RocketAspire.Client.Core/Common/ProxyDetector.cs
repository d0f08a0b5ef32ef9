using System.Collections.Concurrent;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Common;

/// <summary>
/// Recognizes the remoting port of a proxy. It answers route queries, which brokers don't, and lacks the cluster information, which name
/// servers have.
/// </summary>
/// <remarks>
/// A proxy is given like a name server, and puts its own address in place of each broker's. So the client counts failures by broker group,
/// and heartbeats and silence by address. It asks this class only where a proxy behaves differently.
/// </remarks>
/// <param name="nameServers">The addresses that the application gave.</param>
/// <param name="currentNameServer">Returns the one of them that answered last.</param>
/// <param name="releases">Knows the old brokers, which would not answer the question.</param>
internal sealed class ProxyDetector(
    IReadOnlyList<string> nameServers,
    Func<string> currentNameServer,
    SilentReleases releases,
    Func<string, RemotingCommand, CancellationToken, ValueTask<RemotingCommand>> ask)
{
    /// <summary>Replaces a proxy's own remark on a request that it doesn't serve, which doesn't name the cause.</summary>
    public const string Refusal =
        "this node is a proxy, which serves only sending and consuming; this call needs the addresses of the name servers and brokers";

    /// <summary>A field of a route from our own proxy: each node is at the address to which the client has sent its query.</summary>
    public const string SameAddressField = "rocketAspireSameAddress";

    private readonly ConcurrentDictionary<string, bool> _known = new(StringComparer.Ordinal);

    /// <summary>Asks each address once. False also while the node doesn't answer.</summary>
    public async ValueTask<bool> IsProxyAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(address, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            return false;
        }
    }

    /// <summary>Gives a proxy's answer to a request that it doesn't serve, or can't forward, the remark <see cref="Refusal"/>.</summary>
    public async ValueTask ExplainAsync(
        string address, RemotingCommand request, RemotingCommand answer, CancellationToken cancellationToken)
    {
        // The answer to a forwarded request is the broker's.
        if (request.ExtFields[BrokerNameField.Name] is not null) return;
        if (await IsProxyAsync(address, cancellationToken).ConfigureAwait(false)) answer.Remark = Refusal;
    }

    /// <summary>Like <see cref="IsProxyAsync"/>, but throws when the node doesn't answer.</summary>
    public async ValueTask<bool> AskAsync(string address, CancellationToken cancellationToken)
    {
        if (_known.TryGetValue(address, out var known)) return known;
        if (releases.IsSilent(address)) return false;
        var query = RemotingCommand.CreateRequest(RequestCode.GetRouteinfoByTopic, new() { { "topic", TopicNames.SystemDefault } });
        var route = await ask(address, query, cancellationToken).ConfigureAwait(false);
        if (route.Code == ResponseCode.RequestCodeNotSupported) return _known[address] = false;
        var cluster = await ask(address, RemotingCommand.CreateRequest(RequestCode.GetBrokerClusterInfo), cancellationToken)
            .ConfigureAwait(false);
        if (cluster.Code != ResponseCode.RequestCodeNotSupported) return _known[address] = false;
        // With access control, both a proxy and a broker may refuse the query. Then the node is a proxy if one gave the route to it.
        return _known[address] = route.Code is ResponseCode.Success or ResponseCode.TopicNotExist
            || nameServers.Contains(address)
            || await AskAsync(currentNameServer(), cancellationToken).ConfigureAwait(false);
    }
}
