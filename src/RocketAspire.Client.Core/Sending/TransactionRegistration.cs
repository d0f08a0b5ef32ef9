using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Registers a producer with a checker at every master, before it has sent anything. A broker checks a transaction only with a registered
/// producer, and gives the message up after 15 checks. So a restarted service would lose messages that it committed before the restart.
/// </summary>
internal sealed class TransactionRegistration(RocketMQClient client, RocketMQProducerOptions options, string group, ILogger logger)
    : IAsyncDisposable
{
    private const string NoTopics = "the cluster doesn't list its brokers: name the topics of its transactions in TransactionTopics";

    // A proxy remembers the group while the connection lasts, and its broker logs each announcement. So each topic is announced once for
    // each connection, and again at this interval.
    private static readonly TimeSpan AnnouncementInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RecentLoss = TimeSpan.FromSeconds(2);

    private readonly bool _hasTopics = options.TransactionTopics.Count > 0;
    private readonly WakeableLoop _loop = new("registering for checks of transactions", client.Time, logger);

    // The topics with their namespace, and when the proxy last learned of each; null: not on this connection.
    private readonly ConcurrentDictionary<string, long?> _topics = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<string> _masters = [];
    private long _lastLoss;
    private bool _isComplete;

    /// <summary>Why checks may not reach this producer, and what to do; null: no cause is known.</summary>
    public string? Problem { get; private set; }

    public void Start()
    {
        // A build must not decide the transactions of the running service.
        if (BuildStep.IsRunning) return;
        foreach (var topic in options.TransactionTopics) Add(Namespaces.Wrap(options.Namespace, topic));
        client.Connection.ConnectionClosed += OnClosed;
        _loop.Start(RoundAsync, TimeSpan.Zero);
    }

    /// <summary>Keeps the producer registered for a topic, including its namespace.</summary>
    public void Add(string topic) => _topics.TryAdd(topic, null);

    public ValueTask DisposeAsync()
    {
        client.Connection.ConnectionClosed -= OnClosed;
        return _loop.DisposeAsync();
    }

    private async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        var wasComplete = _isComplete;
        try
        {
            _isComplete = await RegisterAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            _isComplete = false;
            if (e is RocketMQException { IsTransient: false } refusal) Report(refusal.Explanation);
        }

        if (!_isComplete && (wasComplete || Volatile.Read(ref _lastLoss) == 0)) Volatile.Write(ref _lastLoss, client.Time.GetTimestamp());
        // Name servers forget a lost master, so the rounds stay frequent for a while, to find it when it returns.
        return Volatile.Read(ref _lastLoss) is not 0 and var since
            ? AbsentBrokerGroups.RetryDelay(client.Time.GetElapsedTime(since), client.Routes.Interval)
            : client.Routes.Interval;
    }

    /// <summary>False: a master or a topic is missing.</summary>
    private async Task<bool> RegisterAsync(CancellationToken cancellationToken)
    {
        var (_, brokers) = await AllBrokers.AskAsync(client.Connection, cancellationToken).ConfigureAwait(false);
        if (brokers is null) return await RegisterByTopicsAsync(cancellationToken).ConfigureAwait(false);
        Include(brokers);
        Report(null);
        return brokers.Count > 0 && brokers.All(static broker => broker.MasterAddress is not null);
    }

    /// <summary>The cluster hides its brokers, as proxies and managed services do. Only the routes of topics name them.</summary>
    private async Task<bool> RegisterByTopicsAsync(CancellationToken cancellationToken)
    {
        List<BrokerData> brokers = [];
        var (isComplete, problem) = (true, _hasTopics ? null : NoTopics);
        foreach (var topic in _topics.Keys)
        {
            try
            {
                var route = (await client.Routes.GetAsync(topic, cancellationToken).ConfigureAwait(false))?.Route;
                brokers.AddRange(route?.BrokerDatas ?? []);
                if (route is not null) await AnnounceAsync(topic, route, cancellationToken).ConfigureAwait(false);
                else (isComplete, problem) = (false, $"no name server knows its topic {topic}: create it, or correct TransactionTopics");
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // The other topics don't depend on this one.
                isComplete = false;
                if (e is RocketMQException { IsTransient: false } refusal) problem = $"topic {topic}: {refusal.Explanation}";
            }
        }

        Include(brokers);
        Report(problem);
        return isComplete;
    }

    /// <summary>
    /// A proxy registers a producer group at the brokers only after it has forwarded a transactional message of this group. The broker
    /// refuses this one.
    /// </summary>
    /// <remarks>
    /// Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/SendMessageActivity.java
    /// </remarks>
    private async Task AnnounceAsync(string topic, TopicRouteData route, CancellationToken cancellationToken)
    {
        if (_topics[topic] is { } at && client.Time.GetElapsedTime(at) < AnnouncementInterval) return;
        var broker = route.BrokerDatas.Where(static broker => broker.MasterAddress is not null).MinBy(static _ => Random.Shared.Next());
        if (broker?.MasterAddress is not { } address
            || !await client.Connection.Proxies.IsProxyAsync(address, cancellationToken).ConfigureAwait(false))
        {
            return;
        }
        // The proxy forgets a group that has no registered producer.
        await client.Heartbeats.SendAsync(cancellationToken).ConfigureAwait(false);
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = group,
            Topic = topic,
            SysFlag = MessageSysFlag.TransactionPrepared,
            Properties =
                MessageRules.Text([new(MessageProperties.TransactionPrepared, "true"), new(MessageProperties.ProducerGroup, group)]),
            BrokerName = broker.BrokerName,
        };
        await UnstorableMessage.SendAsync(client.Connection, address, header, cancellationToken).ConfigureAwait(false);
        _topics[topic] = client.Time.GetTimestamp();
    }

    private void Include(IEnumerable<BrokerData> brokers)
    {
        _masters = [.. brokers.Select(static broker => broker.MasterAddress).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
        client.Heartbeats.Include(group, _masters);
    }

    private void Report(string? problem)
    {
        if (problem is not null && problem != Problem) Log.ChecksAtRisk(logger, group, problem);
        Problem = problem;
    }

    private void OnClosed(string address)
    {
        if (!_masters.Contains(address)) return;
        foreach (var topic in _topics.Keys) _topics[topic] = null;
        var before = Interlocked.Exchange(ref _lastLoss, client.Time.GetTimestamp());
        // After a recent loss the next round is near. A load balancer without a target closes each connection at once.
        if (before == 0 || client.Time.GetElapsedTime(before) > RecentLoss) _loop.Wake();
    }
}
