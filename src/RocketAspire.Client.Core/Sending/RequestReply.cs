using System.Globalization;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Sending;

/// <summary>Implements request-reply. The request contains the id of this client, to which the broker pushes the reply.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/utils/MessageUtil.java
/// </remarks>
internal sealed class RequestReply(RocketMQClient client, RocketMQProducerOptions options, MessagePacker packer, MessageDispatch dispatch)
{
    public async ValueTask<RocketMQReceivedMessage> RequestAsync(
        RocketMQMessage request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, client.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var correlation = Guid.NewGuid().ToString();
        var message = packer.Pack(request);
        message.Properties.Add(new(MessageProperties.CorrelationId, correlation));
        message.Properties.Add(new(MessageProperties.ReplyToClient, client.ClientId));
        message.Properties.Add(new(MessageProperties.Ttl, ((long)timeout.TotalMilliseconds).ToString(CultureInfo.InvariantCulture)));
        var reply = client.Replies.Add(correlation).Task;
        try
        {
            try
            {
                await RegisterAsync(Namespaces.Wrap(options.Namespace, request.Topic), either.Token).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                message.Interception?.Failed(e);
                throw;
            }

            await dispatch.SendAsync(message, QueueChoice.For(request), SendKind.Request, either.Token).ConfigureAwait(false);
            var answer = await reply.WaitAsync(either.Token).ConfigureAwait(false);
            answer.Serializer = options.Serializer;
            return answer;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new RocketMQRequestTimeoutException(request.Topic, correlation, timeout);
        }
        finally
        {
            client.Replies.Remove(correlation);
        }
    }

    public ValueTask<SendResult> ReplyAsync(RocketMQReceivedMessage request, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        var cluster = request.Property(MessageProperties.Cluster);
        var asker = request.Property(MessageProperties.ReplyToClient);
        var correlation = request.Property(MessageProperties.CorrelationId);
        if (cluster is null || asker is null || correlation is null)
        {
            throw new ArgumentException(
                $"message {request.MessageId} is not a request: it doesn't name the client that waits for a reply",
                nameof(request)
            );
        }
        var packed = packer.Pack(new RocketMQMessage($"{cluster}_{TopicNames.ReplyPostfix}", body));
        packed.Properties.Add(new(MessageProperties.MessageType, "reply"));
        packed.Properties.Add(new(MessageProperties.CorrelationId, correlation));
        packed.Properties.Add(new(MessageProperties.ReplyToClient, asker));
        if (request.Property(MessageProperties.Ttl) is { } ttl) packed.Properties.Add(new(MessageProperties.Ttl, ttl));
        var reply = new OutgoingMessage
        {
            // The reply topic belongs to the broker and has no namespace.
            Topic = $"{cluster}_{TopicNames.ReplyPostfix}",
            Id = packed.Id,
            Original = packed.Original,
            Body = packed.Body,
            SysFlag = packed.SysFlag,
            Properties = packed.Properties,
            IsReply = true,
            Interception = packed.Interception,
        };
        // The requesting client is connected to the broker that stored the request.
        return dispatch.SendAsync(reply, QueueChoice.Near(request.Queue.BrokerName), SendKind.Reply, cancellationToken);
    }

    /// <summary>Registers this client at the brokers of a new topic, so that they can push the reply.</summary>
    /// <exception cref="RocketMQNotSupportedException">A proxy hides the brokers.</exception>
    private async ValueTask RegisterAsync(string topic, CancellationToken cancellationToken)
    {
        if (!client.Routes.IsKnown(topic))
        {
            await client.Routes.RefreshAsync(topic, cancellationToken).ConfigureAwait(false);
            await client.Heartbeats.SendAsync(cancellationToken).ConfigureAwait(false);
        }

        // A proxy would store the request, and forwards no reply.
        var address = client.Routes.Brokers.Values.Select(static broker => broker.MasterAddress).OfType<string>().FirstOrDefault();
        if (address is not null && await client.Connection.Proxies.IsProxyAsync(address, cancellationToken).ConfigureAwait(false))
        {
            throw new RocketMQNotSupportedException(
                $"the proxy {address} forwards no replies to requests",
                "connect to the name servers, or reply by a message to another topic");
        }
    }
}
