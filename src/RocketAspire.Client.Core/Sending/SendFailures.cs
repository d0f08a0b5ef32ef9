using System.Collections.Concurrent;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Reports failed sends to the <see cref="FailureLog"/>, by topic and broker group. A service that isn't ready gets no requests and sends
/// nothing, so a failure also ends when no send has repeated it for a while, unless the broker still stores no messages.
/// </summary>
/// <remarks>
/// A failure counts until a send succeeds, or for 10 s. A broker that can't store is probed every 2 s with a message that it can't store
/// anyway, which needs only the right to send and passes a proxy.
/// </remarks>
internal sealed class SendFailures(RocketMQClient client, string group)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // The usual interval of readiness probes.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(10);

    // A broker group changes its kind of replication only with a new store.
    private static readonly TimeSpan ProofLifetime = TimeSpan.FromMinutes(10);

    private readonly BrokerAnswers<bool> _countsReplicasFirst = new(client.Time, async queue =>
        await ProbeAsync(client, group, queue).ConfigureAwait(false) is { } answer
        && RefusedCodes.AreAboutReplicas(answer.Code, answer.Remark)
            ? (true, ProofLifetime)
            : (false, TimeSpan.Zero));

    private readonly ConcurrentDictionary<(string Topic, string Broker), Failure> _failures = new();
    private int _count;
    private volatile bool _isEnded;

    public void Succeeded(MessageQueue queue)
    {
        if (Volatile.Read(ref _count) > 0 && _failures.TryGetValue((queue.Topic, queue.BrokerName), out var failure)) End(queue, failure);
    }

    public void Failed(MessageQueue queue, Exception error)
    {
        // A refusal of one topic or message says nothing about the broker, and its exception has the remedy.
        if (_isEnded || !Failures.IsTransient(error)) return;
        var fresh = new Failure();
        var failure = _failures.GetOrAdd((queue.Topic, queue.BrokerName), fresh);
        failure.Last = client.Time.GetTimestamp();
        failure.StoresNothing = error is RocketMQResponseException { Code: ResponseCode.ServiceNotAvailable };
        client.FailureLog.RequestFailed(Work(queue), error);
        if (failure != fresh) return;
        Interlocked.Increment(ref _count);
        _ = WatchAsync(queue, failure);
    }

    /// <summary>
    /// Whether the broker says "in-sync replicas not enough" before it stores. A master does, so it gives this answer also to a message
    /// that it can't store. A DLedger leader says the same after it has appended a message that its followers haven't confirmed.
    /// </summary>
    public async Task<bool> CountsReplicasFirstAsync(MessageQueue queue, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            return await _countsReplicasFirst.OfAsync(queue).AsTask().WaitAsync(limit, client.Time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>The producer stops, so its failures no longer matter.</summary>
    public void End() => _isEnded = true;

    private static string Work(MessageQueue queue) => FailureLog.Sending(queue.Topic, queue.BrokerName);

    private void End(MessageQueue queue, Failure failure)
    {
        if (_failures.TryRemove(new((queue.Topic, queue.BrokerName), failure))) Interlocked.Decrement(ref _count);
        client.FailureLog.Ended(Work(queue));
    }

    private async Task WatchAsync(MessageQueue queue, Failure failure)
    {
        while (true)
        {
            await Task.Delay(Interval, client.Time).ConfigureAwait(false);
            if (_failures.GetValueOrDefault((queue.Topic, queue.BrokerName)) != failure) return;
            if (_isEnded) break;
            if (client.Time.GetElapsedTime(failure.Last) < (failure.StoresNothing ? Interval : Quiet)) continue;
            var refusal = failure.StoresNothing ? await ProbeAsync(client, group, queue).ConfigureAwait(false) : null;
            if (refusal is not { Code: ResponseCode.ServiceNotAvailable }) break;
            client.FailureLog.Failed(Work(queue), refusal);
        }

        End(queue, failure);
    }

    /// <summary>Brokers check their disk and role before a message's size. The heartbeats report a broker that doesn't answer.</summary>
    private static async Task<RocketMQResponseException?> ProbeAsync(RocketMQClient client, string group, MessageQueue queue)
    {
        if (client.Routes.MasterOf(queue.BrokerName) is not { } address) return null;
        // Without a template, the broker doesn't create a deleted topic again.
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = group,
            Topic = queue.Topic,
            DefaultTopic = queue.Topic,
            QueueId = queue.QueueId,
            BrokerName = queue.BrokerName,
        };
        try
        {
            var answer = await UnstorableMessage.SendOversizedAsync(client.Connection, address, header).ConfigureAwait(false);
            return new(address, RequestCode.SendMessageV2, answer.Code, answer.Remark);
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
        {
            return null;
        }
    }

    private sealed class Failure
    {
        public long Last { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        /// <summary>The broker's disk is full, or it is no master.</summary>
        public bool StoresNothing { get; set; }
    }
}
