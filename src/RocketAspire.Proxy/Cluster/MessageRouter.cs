using RocketAspire.Client;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Messages;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Cluster;

/// <summary>
/// Picks a message's queue and sends it there. If a broker can't take it, the router tries another one until the client's deadline. A
/// message of a message group stays with its queue, because its order would be lost in another.
/// </summary>
internal sealed class MessageRouter(ClusterKnowledge cluster, ProxyOptions options)
{
    // The answer has to come before the client gives up.
    private const long ReserveMs = 100;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private int _turn = Random.Shared.Next();

    /// <summary>Sends; gives the last broker's answer. No target: there is no queue that could be written.</summary>
    /// <exception cref="RemotingConnectException">No broker could be reached, and time is over.</exception>
    /// <exception cref="RemotingTimeoutException">A broker didn't answer in time; it may have stored the message.</exception>
    public async Task<(QueueTarget? Target, RemotingCommand? Answer)> SendAsync(
        CallContext call,
        string topic,
        MessageFromClient message,
        Func<QueueTarget, RemotingCommand> createRequest
    )
    {
        var started = options.Time.GetTimestamp();
        var limit = call.RemainingMs is { } left
            ? TimeSpan.FromMilliseconds(Math.Max(ReserveMs, left - ReserveMs))
            : options.SendTimeout;
        var tried = new HashSet<string>(StringComparer.Ordinal);
        QueueTarget? kept = null;
        for (TopicRoute? known = null; ;)
        {
            var route = known = await RouteAsync(topic, known, call.Ended).ConfigureAwait(false);
            var target = kept is null ? Pick(route, message.RoutingKey, tried) : Again(route, kept);
            if (target is null)
            {
                if (!route.MayBeWritten || IsOver(started, limit)) return (null, null);
                await Task.Delay(Pause, options.Time, call.Ended).ConfigureAwait(false);
                continue;
            }

            if (message.RoutingKey.Length > 0) kept = target;
            var remaining = limit - options.Time.GetElapsedTime(started);
            Exception? failure = null;
            try
            {
                var answer = await cluster
                    .AskAsync(target.Address, createRequest(target), remaining > Pause ? remaining : Pause, call.Ended)
                    .ConfigureAwait(false);
                if (!IsRefusedForCertain(answer.Code) || IsOver(started, limit)) return (target, answer);
                if (answer.Code != ResponseCode.ServiceNotAvailable && IsAlone(route, message, tried, target)) return (target, answer);
            }
            catch (RemotingConnectException e)
            {
                failure = e;
            }
            catch (RemotingSendException e) when (message.Type != MessageType.Transaction)
            {
                // The message may be stored, so a retry may duplicate it, as with any producer. A transaction isn't retried, because both
                // half messages would be checked.
                failure = e;
            }

            if (failure is not null && IsOver(started, limit)) System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(failure);
            tried.Add(target.BrokerName);
            if (kept is null && route.WriteQueues.Any(queue => !tried.Contains(queue.BrokerName))) continue;
            tried.Clear();
            await Task.Delay(Pause, options.Time, call.Ended).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The topic's current route. A route that has just vanished is kept, because its only broker may be restarting and is unregistered
    /// meanwhile.
    /// </summary>
    private async ValueTask<TopicRoute> RouteAsync(string topic, TopicRoute? known, CancellationToken cancellationToken)
    {
        try
        {
            return await cluster.RouteAsync(topic, cancellationToken, isFresh: known is not null).ConfigureAwait(false);
        }
        catch (RocketMQTopicNotFoundException) when (known is not null)
        {
            return known;
        }
    }

    private static bool IsAlone(TopicRoute route, MessageFromClient message, HashSet<string> tried, QueueTarget target) =>
        message.RoutingKey.Length > 0
        || !route.WriteQueues.Any(queue => queue.BrokerName != target.BrokerName && !tried.Contains(queue.BrokerName));

    private static bool IsRefusedForCertain(int code) =>
        code is ResponseCode.ServiceNotAvailable or ResponseCode.SystemBusy or ResponseCode.NoPermission;

    private bool IsOver(long started, TimeSpan limit) => options.Time.GetElapsedTime(started) + Pause >= limit;

    private QueueTarget? Pick(TopicRoute route, string key, HashSet<string> tried)
    {
        var queues = route.WriteQueues;
        if (queues.Count == 0) return null;
        if (key.Length > 0) return queues[QueueHash.Pick(JavaString.HashCode(key), queues.Count)];
        var first = (uint)Interlocked.Increment(ref _turn);
        for (uint i = 0; i < queues.Count; i++)
        {
            var queue = queues[(int)((first + i) % (uint)queues.Count)];
            if (!tried.Contains(queue.BrokerName)) return queue;
        }

        return queues[(int)(first % (uint)queues.Count)];
    }

    /// <summary>The same queue, at the master that it has now.</summary>
    private static QueueTarget Again(TopicRoute route, QueueTarget kept) =>
        route.MasterOf(kept.BrokerName) is { } address ? kept with { Address = address } : kept;
}
