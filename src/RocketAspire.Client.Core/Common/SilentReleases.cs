using System.Collections.Concurrent;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Common;

/// <summary>
/// Keeps requests from the releases that would never answer them. Apache's brokers before 4.9.1 and its name servers before 5.0 ignore a
/// request that they don't know, so the caller would take a running node for a dead one.
/// </summary>
/// <param name="nameServers">The addresses that the application gave.</param>
/// <remarks>
/// By <c>AdminBrokerProcessor</c> and <c>DefaultRequestProcessor</c> at the tags of <c>https://github.com/apache/rocketmq</c>.
/// </remarks>
internal sealed class SilentReleases(
    IReadOnlyList<string> nameServers, Func<string, RemotingCommand, CancellationToken, ValueTask<RemotingCommand>> ask)
{
    private static readonly ApacheRelease FirstThatRefuses = new(4, 9, 1);

    // Null: the node is no Apache release.
    private readonly ConcurrentDictionary<string, ApacheRelease?> _releases = new(StringComparer.Ordinal);

    /// <summary>Remembers the release from the first answer of a node, which saves a request.</summary>
    public void Note(string address, RemotingCommand answer) => _releases.TryAdd(address, ApacheRelease.OfResponse(answer));

    /// <summary>Another release may answer at this address from now on.</summary>
    public void Forget(string address) => _releases.TryRemove(address, out _);

    /// <summary>Whether an earlier answer has shown a release whose brokers ignore unknown requests.</summary>
    public bool IsSilent(string address) => _releases.GetValueOrDefault(address) < FirstThatRefuses;

    /// <summary>Returns the refusal that a newer release would send, or null when the node answers the request itself.</summary>
    public async ValueTask<RemotingCommand?> RefusalAsync(string address, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (FirstThatAnswers(request.Code) is not { } first) return null;
        var release = await ReleaseAsync(address, cancellationToken).ConfigureAwait(false);
        return release < first
            ? request.CreateResponse(ResponseCode.RequestCodeNotSupported, $"RocketMQ {release} doesn't support request {request.Code}")
            : null;
    }

    /// <summary>Returns a node's exact release; null when it is no Apache release. The question is cheap and needs no permission.</summary>
    public async ValueTask<ApacheRelease?> ReleaseAsync(string address, CancellationToken cancellationToken)
    {
        if (_releases.TryGetValue(address, out var known)) return known;
        var probe = nameServers.Contains(address)
            ? RouteCache.RouteRequest(TopicNames.SystemDefault)
            : RemotingCommand.CreateRequest(RequestCode.CheckClientConfig, body: "{}"u8.ToArray());
        var answer = await ask(address, probe, cancellationToken).ConfigureAwait(false);
        Note(address, answer);
        return ApacheRelease.OfResponse(answer);
    }

    /// <summary>The first release that serves or refuses a request; null when each one from 4.4 on does.</summary>
    private static ApacheRelease? FirstThatAnswers(int code) => code switch
    {
        RequestCode.UpdateAndCreateAclConfig or RequestCode.DeleteAclConfig or RequestCode.UpdateGlobalWhiteAddrsConfig
            or RequestCode.ResumeCheckHalfMessage => new(4, 5, 2),
        RequestCode.GetBrokerClusterAclConfig => new(4, 6, 0),
        RequestCode.AddWritePermOfBroker => new(4, 9, 2),
        RequestCode.GetAllProducerInfo or RequestCode.DeleteExpiredCommitlog or RequestCode.GetSubscriptiongroupConfig
            or RequestCode.RecallMessage or RequestCode.SetMessageRequestMode or RequestCode.GetAllMessageRequestMode
            or RequestCode.GetBrokerHaStatus or RequestCode.GetBrokerEpochCache or RequestCode.ListAccounts
            or (>= RequestCode.AuthCreateUser and <= RequestCode.AuthListAcl)
            or (>= RequestCode.GetBrokerLiteInfo and <= RequestCode.TriggerLiteDispatch) => FirstThatRefuses,
        _ => null,
    };
}
