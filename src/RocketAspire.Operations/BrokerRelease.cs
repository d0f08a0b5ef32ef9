using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

/// <summary>A broker with the least release that it has. Older brokers accept a request with newer fields and drop those.</summary>
internal sealed record BrokerRelease(BrokerEndpoint Broker, ApacheRelease Least)
{
    public bool Is50 => Least.HasPop;

    /// <summary>A broker that doesn't tell counts as new; reading the change back then decides.</summary>
    public static async Task<BrokerRelease> OfAsync(OperationContext call, BrokerEndpoint broker)
    {
        var (connection, queue) = (call.Connection, new MessageQueue(TopicNames.SystemDefault, broker.BrokerName, 0));
        var release = await connection.Features
            .ReleaseAsync(broker.Address, queue, connection.Options.RequestTimeout, call.Token).ConfigureAwait(false);
        return new(broker, release ?? ApacheRelease.OfEngine);
    }

    /// <summary>
    /// Asks a broker for its exact release, with a request that is cheap and needs no permission. Null: the broker answers and is no
    /// Apache release, as the embedded engine without <c>behaveLike</c>. A broker that doesn't answer makes the call throw.
    /// </summary>
    public static async Task<ApacheRelease?> ExactAsync(RocketMQConnection connection, string address, CancellationToken cancellationToken)
    {
        var request = RemotingCommand.CreateRequest(RequestCode.CheckClientConfig, body: "{}"u8.ToArray());
        return ApacheRelease.OfResponse(await connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false));
    }

    /// <param name="first">The first release that stores it.</param>
    /// <param name="what">The setting, for the refusal.</param>
    public void Demand(ApacheRelease first, string what)
    {
        if (Least < first) throw new OperationException(Refusals.NeedsRelease, Broker.BrokerName, $"{first.Major}.{first.Minor}", what);
    }
}
