using RocketAspire.Client;
using RocketAspire.Client.Popping;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Cluster;

/// <summary>Acknowledges popped messages at their broker, changes their invisible time, or moves them to the dead letters.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/processor/ConsumerProcessor.java
/// </remarks>
internal sealed class PoppedMessages(ClusterKnowledge cluster, ProxyOptions options)
{
    private const int ToDeadLetters = -1;

    // A younger receipt waits for ReceiptHandle.LeastAge before a change. A handle has the broker's time, and this machine's clock may be
    // ahead of it. A proxy whose clock is further ahead than this doesn't wait.
    private const int YoungReceiptMs = 100;

    // Clients wait three seconds for an answer.
    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How a handle is answered that can't be read. Apache: INTERNAL_SERVER_ERROR, over which push consumers try for ever.
    /// </summary>
    public static Status NoHandle => Statuses.Of(Code.InvalidReceiptHandle, "receipt handle is illegal");

    public async Task<Status> AcknowledgeAsync(string group, string topic, ReceiptHandle handle, CancellationToken cancellationToken)
    {
        if (handle.IsExpired(options.Time)) return Expired;
        var header = handle.ToAcknowledgement(topic, group);
        var answer = await AskAsync(handle, RequestCode.AckMessage, header.ToExtFields(), isRepeatable: true, cancellationToken)
            .ConfigureAwait(false);
        if (answer is null) return NoBroker(handle);
        return answer.Code == ResponseCode.Success ? Statuses.Ok : Statuses.Of(Code.InternalServerError, "ack failed: status is abnormal");
    }

    /// <param name="invisibleMs">Milliseconds from now.</param>
    /// <param name="isPutOff">The consumer didn't process the message, so no attempt is counted.</param>
    /// <returns>The new handle when the status is OK.</returns>
    public async Task<(Status Status, ReceiptHandle? Handle)> ChangeAsync(
        string group,
        string topic,
        ReceiptHandle handle,
        long invisibleMs,
        CancellationToken cancellationToken,
        bool isPutOff = false
    )
    {
        if (options.Time.GetUtcNow().ToUnixTimeMilliseconds() - handle.Receipt.PopTime < YoungReceiptMs)
            await Task.Delay(ReceiptHandle.LeastAge, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        if (handle.IsExpired(options.Time)) return (Expired, null);
        var fields = handle.ToChange(topic, group, invisibleMs, isPutOff).ToExtFields();
        var answer = await AskAsync(handle, RequestCode.ChangeMessageInvisibletime, fields, isRepeatable: false, cancellationToken)
            .ConfigureAwait(false);
        if (answer is null) return (NoBroker(handle), null);
        if (
            answer.Code != ResponseCode.Success
            || !RequestHeader.TryRead<ChangeInvisibleTimeResponseHeader>(answer.ExtFields, out var changed, out _)
        )
        {
            return (Statuses.Of(Code.InternalServerError, "changeInvisibleDuration failed: status is abnormal"), null);
        }
        return (Statuses.Ok, handle.After(changed));
    }

    /// <summary>To the group's dead letters, and acknowledged where that worked.</summary>
    public async Task<Status> GiveUpAsync(
        string group,
        string topic,
        ReceiptHandle handle,
        string messageId,
        CancellationToken cancellationToken
    )
    {
        if (handle.CommitLogOffset < 0) return Statuses.Of(Code.InvalidReceiptHandle, "commit log offset is empty");
        var header = new ConsumerSendMsgBackRequestHeader
        {
            Offset = handle.CommitLogOffset,
            Group = group,
            DelayLevel = ToDeadLetters,
            OriginMsgId = messageId,
            OriginTopic = handle.RealTopic(topic, group),
            MaxReconsumeTimes = 0,
        };
        var answer = await AskAsync(handle, RequestCode.ConsumerSendMsgBack, header.ToExtFields(), isRepeatable: false, cancellationToken)
            .ConfigureAwait(false);
        if (answer is null) return NoBroker(handle);
        if (answer.Code == ResponseCode.Success) await AcknowledgeAsync(group, topic, handle, cancellationToken).ConfigureAwait(false);
        return Statuses.Of(answer.Code, answer.Remark);
    }

    /// <summary>Asks the handle's master. If that one has just died, it asks its successor. Returns null when there is no master.</summary>
    private async Task<RemotingCommand?> AskAsync(
        ReceiptHandle handle,
        int code,
        ExtFields fields,
        bool isRepeatable,
        CancellationToken cancellationToken
    )
    {
        var started = options.Time.GetTimestamp();
        while (true)
        {
            var broker = await cluster.MasterSoonAsync(handle.Receipt.BrokerName, FailoverTimeout, cancellationToken).ConfigureAwait(false);
            if (broker is null) return null;
            try
            {
                return await cluster.AskAsync(broker, RemotingCommand.CreateRequest(code, fields), cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is RemotingConnectException || (e is RemotingSendException && isRepeatable))
            {
                await cluster.LookAgainAsync(cancellationToken).ConfigureAwait(false);
                if (options.Time.GetElapsedTime(started) > FailoverTimeout) throw;
                await Task.Delay(Pause, options.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static Status Expired => Statuses.Of(Code.InvalidReceiptHandle, "receipt handle is expired");

    private static Status NoBroker(ReceiptHandle handle) =>
        Statuses.Of(Code.InvalidReceiptHandle, "cannot find broker " + handle.Receipt.BrokerName);
}
