using System.Runtime.CompilerServices;
using System.Threading.Channels;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Tool.Operations;

/// <summary>Follows a topic without a consumer group of its own, so that no offsets stay behind.</summary>
/// <remarks>
/// It pulls as TOOLS_CONSUMER, as searches do. Each broker has that group, so one without automatic creation answers too. An account needs
/// the permission for it.
/// </remarks>
internal sealed class MessageTail(OperationCall call, string topic)
{
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>New queues of a topic are found this often.</summary>
    private static readonly TimeSpan RouteInterval = TimeSpan.FromSeconds(10);

    private readonly MessagePuller _puller = new(call.Session.Connection, GroupNames.Tools);

    // A slow reader of our output slows the pulls instead of filling the memory.
    private readonly Channel<MessageRecord> _messages = Channel.CreateBounded<MessageRecord>(256);
    private readonly HashSet<(string Broker, int Queue)> _known = [];
    private readonly HashSet<string> _followed = [];
    private readonly DateTimeOffset _startedAt = DateTimeOffset.UtcNow;

    /// <param name="from">The first message's store time; null: only messages that arrive from now on.</param>
    public async IAsyncEnumerable<MessageRecord> ReadAsync(
        DateTimeOffset? from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var route = await Lookup.TopicAsync(call, topic);
        await FollowAsync(route, from, stop.Token);
        var watching = WatchRouteAsync(from ?? _startedAt, stop.Token);
        try
        {
            await foreach (var message in _messages.Reader.ReadAllAsync(cancellationToken)) yield return message;
        }
        finally
        {
            await stop.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WatchRouteAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(RouteInterval, cancellationToken);
            try
            {
                if (await call.Admin.GetRouteAsync(topic, cancellationToken) is { } route)
                    await FollowAsync(route, since, cancellationToken);
            }
            catch (Exception e) when (Failures.IsTransient(e))
            {
                // The queues that are known go on.
            }
        }
    }

    private async Task FollowAsync(TopicRouteData route, DateTimeOffset? from, CancellationToken cancellationToken)
    {
        foreach (var queues in route.QueueDatas)
        {
            if (AddressOf(route, queues.BrokerName) is not { } address) continue;
            var isFollowed = _followed.Contains(queues.BrokerName);
            for (var id = 0; id < queues.ReadQueueNums; id++)
            {
                if (!_known.Add((queues.BrokerName, id))) continue;
                try
                {
                    // What a new queue holds has arrived since the start. A broker that was away also has older messages.
                    var start = isFollowed ? 0
                        : from is { } time ? await call.Admin.Topics.SearchOffsetAsync(address, topic, id, time, cancellationToken)
                        : await call.Admin.GetMaxOffsetAsync(address, topic, id, cancellationToken);
                    _ = PullAsync(queues.BrokerName, address, id, start, cancellationToken);
                    if (id == queues.ReadQueueNums - 1) _followed.Add(queues.BrokerName);
                }
                catch (Exception e) when (Failures.IsTransient(e))
                {
                    _known.Remove((queues.BrokerName, id));
                    call.Session.AddGap(queues.BrokerName, e);
                    // Each further queue of this broker would cost the same timeout.
                    break;
                }
            }
        }
    }

    private async Task PullAsync(string brokerName, string address, int queueId, long offset, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                try
                {
                    var pulled = await _puller
                        .PullAsync(address, topic, queueId, offset, suspend: Hold, cancellationToken: cancellationToken);
                    foreach (var message in pulled.Messages)
                    {
                        await _messages.Writer.WriteAsync(message, cancellationToken);
                    }
                    offset = pulled.NextBeginOffset;
                }
                catch (Exception e) when (Failures.IsTransient(e))
                {
                    // Apache's brokers end an idle pull up to 5 s late, so its timeout alone shows no outage.
                    if (e is RemotingTimeoutException && await AnswersAsync(address, queueId, cancellationToken))
                        continue;
                    call.Session.AddGap(brokerName, e);
                    await Task.Delay(RetryDelay, cancellationToken);
                    // After an election another node of the group has the queue.
                    address = await AddressAsync(brokerName, cancellationToken) ?? address;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The user has seen enough.
        }
        catch (Exception e)
        {
            _messages.Writer.TryComplete(e);
        }
    }

    private async Task<bool> AnswersAsync(string address, int queueId, CancellationToken cancellationToken)
    {
        Task asking = call.Admin.GetMaxOffsetAsync(address, topic, queueId, cancellationToken);
        await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully;
    }

    private async Task<string?> AddressAsync(string brokerName, CancellationToken cancellationToken)
    {
        try
        {
            var route = await call.Admin.GetRouteAsync(topic, cancellationToken);
            return route is null ? null : AddressOf(route, brokerName);
        }
        catch (Exception e) when (Failures.IsTransient(e))
        {
            return null;
        }
    }

    private static string? AddressOf(TopicRouteData route, string brokerName) =>
        route.BrokerDatas.FirstOrDefault(one => one.BrokerName == brokerName)?.BrokerAddrs.Values.FirstOrDefault();
}
