using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Sending;

internal sealed class MessageRecall(RocketMQClient client, string? ns, string group)
{
    /// <returns>The message's id.</returns>
    public async ValueTask<string> RecallAsync(string topic, string handle, CancellationToken cancellationToken)
    {
        if (!RecallHandle.TryParse(handle, out var parsed))
            throw new ArgumentException("this is not a recall handle: pass the value of SendResult.RecallHandle unchanged", nameof(handle));
        var wire = Namespaces.Wrap(ns, topic);
        if (parsed.Topic != wire)
        {
            var other = Namespaces.Unwrap(ns, parsed.Topic);
            throw new ArgumentException($"the recall handle belongs to topic {other}, not {topic}", nameof(handle));
        }

        var address = client.Routes.MasterOf(parsed.BrokerName);
        try
        {
            if (address is not null) return await AskAsync(address, wire, handle, parsed, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransient(e))
        {
            // The broker group may have another master by now. Recalling a message twice has no other effect than once.
        }

        await client.Routes.RefreshAsync(wire, cancellationToken).ConfigureAwait(false);
        address = client.Routes.MasterOf(parsed.BrokerName) ?? throw new RocketMQBrokerNotFoundException(parsed.BrokerName);
        return await AskAsync(address, wire, handle, parsed, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<string> AskAsync(
        string address, string topic, string handle, RecallHandle parsed, CancellationToken cancellationToken)
    {
        var fields = new RecallMessageRequestHeader(topic, handle, group).ToExtFields().For(parsed.BrokerName);
        var request = client.Connection.Request(RequestCode.RecallMessage, fields);
        var answer = await client.Connection.DemandAsync(address, request, cancellationToken).ConfigureAwait(false);
        return answer.ExtFields["msgId"] ?? parsed.MessageId;
    }
}
