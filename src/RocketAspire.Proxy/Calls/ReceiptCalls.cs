using RocketAspire.Client.Popping;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Calls;

/// <summary>The calls in which a consumer returns the receipt handle of a message.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/consumer/AckMessageActivity.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/consumer/ChangeInvisibleDurationActivity.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/producer/ForwardMessageToDLQActivity.java
/// </remarks>
internal sealed class ReceiptCalls(PoppedMessages popped, ReceiptRenewal renewal, ProxyOptions options)
{
    /// <summary>ChangeInvisibleDuration: a message stays invisible for longer, or comes again sooner; it gets a new handle.</summary>
    public async Task<ChangeInvisibleDurationResponse> ChangeAsync(CallContext call, ChangeInvisibleDurationRequest request)
    {
        var ms = ReceiveMessageCall.Milliseconds(request.InvisibleDuration);
        if ((Checks.Topic(request.Topic) ?? Checks.Group(request.Group) ?? Checks.InvisibleTime(ms, minMs: 0, options.Limits)) is { } wrong)
            return new() { Status = wrong };
        if (ReceiptHandle.Parse(request.ReceiptHandle, request.LiteTopic) is not { } given)
            return new() { Status = PoppedMessages.NoHandle };
        var handle = await renewal.TakeAsync(call.ClientId, request.Group.Name, request.MessageId, given).ConfigureAwait(false);
        var (status, changed) = await popped
            .ChangeAsync(request.Group.Name, request.Topic.Name, handle, ms, call.Ended, request.Suspend)
            .ConfigureAwait(false);
        return new() { Status = status, ReceiptHandle = changed?.ToString() ?? "" };
    }

    public async Task<ForwardMessageToDeadLetterQueueResponse> GiveUpAsync(CallContext call, ForwardMessageToDeadLetterQueueRequest request)
    {
        if ((Checks.Topic(request.Topic) ?? Checks.Group(request.Group)) is { } wrong) return new() { Status = wrong };
        if (ReceiptHandle.Parse(request.ReceiptHandle, request.LiteTopic) is not { } given)
            return new() { Status = PoppedMessages.NoHandle };
        var handle = await renewal.TakeAsync(call.ClientId, request.Group.Name, request.MessageId, given).ConfigureAwait(false);
        var status = await popped.GiveUpAsync(request.Group.Name, request.Topic.Name, handle, request.MessageId, call.Ended)
            .ConfigureAwait(false);
        return new() { Status = status };
    }

    public async Task<AckMessageResponse> AcknowledgeAsync(CallContext call, AckMessageRequest request)
    {
        if ((Checks.Topic(request.Topic) ?? Checks.Group(request.Group)) is { } wrong) return new() { Status = wrong };
        var response = new AckMessageResponse();
        response.Entries.Add(
            await Task.WhenAll(request.Entries.Select(entry => AcknowledgeAsync(call, request, entry))).ConfigureAwait(false)
        );
        response.Status = Statuses.Over(response.Entries.Select(static entry => entry.Status), "ack message result is empty");
        return response;
    }

    private async Task<AckMessageResultEntry> AcknowledgeAsync(CallContext call, AckMessageRequest request, AckMessageEntry entry)
    {
        var status = PoppedMessages.NoHandle;
        try
        {
            if (ReceiptHandle.Parse(entry.ReceiptHandle, entry.LiteTopic) is { } given)
            {
                var handle = await renewal.TakeAsync(call.ClientId, request.Group.Name, entry.MessageId, given).ConfigureAwait(false);
                status = await popped.AcknowledgeAsync(request.Group.Name, request.Topic.Name, handle, call.Ended).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            status = Statuses.Of(e);
        }

        return new() { MessageId = entry.MessageId, ReceiptHandle = entry.ReceiptHandle, Status = status };
    }
}
