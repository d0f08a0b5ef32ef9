using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting;

/// <summary>Passes a request to the master of the broker that it names, and returns the master's response.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/AbstractRemotingActivity.java
/// </remarks>
internal sealed class Forwarder(RemotingClient brokers, CachedCluster cluster, ILogger logger)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Takes the broker's name from the field <c>bname</c>, which is <c>n</c> in sends with short field names.</summary>
    public ValueTask<RemotingCommand?> ForwardAsync(RemotingCommand request, TimeSpan timeout, CancellationToken cancellationToken) =>
        request.ExtFields[request.Code is RequestCode.SendMessageV2 or RequestCode.SendBatchMessage ? "n" : "bname"] is { } brokerName
            ? ForwardAsync(brokerName, request, timeout, cancellationToken)
            : new(ProxyAnswers.Of(ResponseCode.VersionNotSupported, "Request doesn't have field bname"));

    /// <summary>
    /// Returns null when the broker is unknown, down or too slow, so the client runs into its timeout. Apache's proxy sends an error then,
    /// but with the opaque of its own request to the broker, and the client can't match that response to its request.
    /// </summary>
    public async ValueTask<RemotingCommand?> ForwardAsync(
        string brokerName,
        RemotingCommand request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        // The call replaces the opaque, and the response to the client needs the original one.
        var copy = new RemotingCommand
        {
            Code = request.Code,
            Language = request.Language,
            Version = request.Version,
            Remark = request.Remark,
            ExtFields = request.ExtFields,
            SerializeType = request.SerializeType,
            Body = request.Body,
        };
        try
        {
            if (await cluster.MasterAsync(brokerName, cancellationToken).ConfigureAwait(false) is not { } master)
                Log.NotForwarded(logger, request.Code, brokerName, "the name servers know no master of that name");
            else if (request.IsOneway) await brokers.SendOnewayAsync(master, copy, timeout, cancellationToken).ConfigureAwait(false);
            else return await brokers.InvokeAsync(master, copy, timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            Log.NotForwarded(logger, request.Code, brokerName, e.Message.ReplaceLineEndings(" "));
        }

        return null;
    }
}
