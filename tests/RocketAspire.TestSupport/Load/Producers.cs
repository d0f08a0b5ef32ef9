using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.TestSupport.Load;

/// <summary>Where an acknowledged message is, by its answer.</summary>
public readonly record struct Place(string Broker, int Queue, long Offset);

public sealed record Acknowledged(int Sender, int Number, string Text);

/// <summary>
/// Producers that send numbered messages as RocketMQ's do: to the queues in turn by a cached route, a failed send again to another
/// broker, twice at most. Each sender has one message on its way at a time.
/// </summary>
public sealed class Producers : IAsyncDisposable
{
    private const int Retries = 2;

    private static readonly TimeSpan RouteInterval = TimeSpan.FromSeconds(2);

    private readonly Pace _pace = new();
    private readonly RocketMQConnection _connection;
    private readonly string _topic;
    private readonly CancellationTokenSource _enough = new();
    private readonly ConcurrentDictionary<Place, Acknowledged> _acknowledged = new();
    private readonly ConcurrentDictionary<string, int> _failures = new();
    private readonly List<Task> _running = [];
    private volatile TopicRouteData? _route;

    private Producers(string nameServers, string topic)
    {
        _connection = RocketMQConnection.Create(nameServers);
        _topic = topic;
    }

    public IReadOnlyDictionary<Place, Acknowledged> Acknowledged => _acknowledged;

    public int Count => _acknowledged.Count;

    /// <summary>Failed tries by what was answered, for people.</summary>
    public string Failures =>
        string.Join("; ", _failures.ToArray().OrderBy(f => f.Key, StringComparer.Ordinal).Select(f => $"{f.Value} × {f.Key}"));

    /// <summary>Returns when each group has acknowledged messages.</summary>
    /// <param name="topic">It exists on each group.</param>
    /// <param name="least">So many messages each group acknowledges before this returns.</param>
    internal static async Task<Producers> StartAsync(ClusterTopology cluster, string topic, int senders, int least, CancellationToken ct)
    {
        var producers = new Producers(cluster.NameServerList, topic);
        await producers.RefreshRouteAsync(ct);
        producers._running.Add(producers.FollowRouteAsync());
        for (var sender = 0; sender < senders; sender++)
        {
            var number = sender;
            producers._running.Add(Task.Run(() => SendAsync(producers, number), ct));
        }

        try
        {
            foreach (var group in cluster.Brokers.Select(static b => b.BrokerName).Distinct()) await producers.MoreAsync(least, group);
            return producers;
        }
        catch
        {
            await producers.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until so many more messages were acknowledged, by one broker or by any.</summary>
    public async Task MoreAsync(int count, string? broker = null)
    {
        var before = CountOf(broker);
        try
        {
            var what = $"{count} more messages acknowledged{(broker is null ? "" : " by " + broker)}";
            await _pace.SpeedUpUntilAsync(what, () => CountOf(broker) >= before + count);
        }
        catch (TimeoutException e)
        {
            var came = CountOf(broker) - before;
            throw new TimeoutException($"{e.Message}; {came} were; failed tries: {Failures}; route: {Describe(_route)}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_enough.IsCancellationRequested) return;
        await _enough.CancelAsync();
        await Task.WhenAll(_running);
        await _connection.DisposeAsync();
    }

    private int CountOf(string? broker) => broker is null ? _acknowledged.Count : _acknowledged.Keys.Count(p => p.Broker == broker);

    private static async Task SendAsync(Producers producers, int sender)
    {
        var messages = new MessageSender(producers._connection);
        var turn = sender;
        for (var number = 0; !producers._enough.IsCancellationRequested; number++)
        {
            var text = string.Create(CultureInfo.InvariantCulture, $"{sender}-{number}");
            string? failed = null;
            var stored = false;
            for (var attempt = 0; attempt <= Retries && !stored && !producers._enough.IsCancellationRequested; attempt++)
            {
                if (producers.Choose(ref turn, failed) is not ({ } queue, { } address)) break;
                stored = await producers.TrySendAsync(messages, address, queue, sender, number, text);
                failed = queue.BrokerName;
            }

            await producers._pace.PauseAsync(stored);
        }
    }

    private async Task<bool> TrySendAsync(MessageSender messages, string address, MessageQueue queue, int sender, int number, string text)
    {
        try
        {
            // Not cancelled: a message on its way at the end is waited for.
            var message = new RocketMQMessage { Topic = _topic, Body = Encoding.UTF8.GetBytes(text) };
            var sent = await messages.SendAsync(address, queue, message, CancellationToken.None);
            // Codes 10, 11 and 12 mean stored, but not safe: not acknowledged.
            if (!sent.IsAcknowledged)
            {
                Failed(queue, sent.Status.ToString());
                return false;
            }

            var place = new Place(queue.BrokerName, sent.Queue.QueueId, sent.QueueOffset);
            var acknowledged = new Acknowledged(sender, number, text);
            if (!_acknowledged.TryAdd(place, acknowledged)) throw new WrongResultException($"the place {place} of {text} was given twice");
            return true;
        }
        catch (RocketMQResponseException e)
        {
            Failed(queue, $"code {e.Code}");
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingSendException or RemotingTimeoutException)
        {
            Failed(queue, e.GetType().Name);
        }

        return false;
    }

    private void Failed(MessageQueue queue, string what) =>
        _failures.AddOrUpdate($"{queue.BrokerName} {what}", 1, static (_, count) => count + 1);

    /// <summary>The next queue in turn, if possible of another broker than the failed one.</summary>
    private (MessageQueue? Queue, string? Address) Choose(ref int turn, string? failed)
    {
        var route = _route;
        if (route is null) return default;
        var choices = new List<(MessageQueue, string)>();
        foreach (var queues in route.QueueDatas)
        {
            if (route.BrokerDatas.FirstOrDefault(b => b.BrokerName == queues.BrokerName)?.MasterAddress is not { } master) continue;
            for (var id = 0; id < queues.WriteQueueNums; id++) choices.Add((new MessageQueue(_topic, queues.BrokerName, id), master));
        }

        if (choices.Count == 0) return default;
        var from = turn++;
        for (var i = 0; i < choices.Count; i++)
        {
            var choice = choices[(from + i) % choices.Count];
            if (choice.Item1.BrokerName != failed) return choice;
        }

        return choices[from % choices.Count];
    }

    private static string Describe(TopicRouteData? route) => route is null ? "none"
        : string.Join(", ", route.BrokerDatas.SelectMany(b => b.BrokerAddrs.Select(a => $"{b.BrokerName}:{a.Key} {a.Value}")));

    private async Task FollowRouteAsync()
    {
        while (!_enough.IsCancellationRequested)
        {
            await Task.WhenAny(Task.Delay(RouteInterval, _enough.Token));
            try
            {
                await RefreshRouteAsync(_enough.Token);
            }
            catch (Exception e) when (e is RocketMQException or OperationCanceledException)
            {
                // No name server answers: the route known so far goes on serving.
            }
        }
    }

    private async Task RefreshRouteAsync(CancellationToken ct) =>
        _route = await new RocketMQAdmin(_connection).GetRouteAsync(_topic, ct) ?? _route;
}
