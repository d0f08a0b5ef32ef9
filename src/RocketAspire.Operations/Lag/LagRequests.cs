using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations.Lag;

/// <summary>The requests that explain a group's backlog. A failed one leaves its figure unknown.</summary>
/// <param name="masters">The addresses of the masters that answer, by the names of their groups.</param>
internal sealed class LagRequests(OperationContext call, string group, IReadOnlyDictionary<string, string> masters)
{
    private int _reports;

    public FigureReader Reader { get; } = new(call, masters);

    public int Count => Reader.Requests + _reports;

    /// <summary>The broker groups whose part of the backlog is missing.</summary>
    public ConcurrentDictionary<string, Exception> Gaps { get; } = new(StringComparer.Ordinal);

    public T Counted<T>(Gathered<T> part)
    {
        foreach (var (broker, reason) in part.Gaps) Gaps.TryAdd(broker, reason);
        return part.Value;
    }

    public Task<TResult[]> MapAsync<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> read) =>
        FewAtATime.SelectAsync(items, read, call.Token);

    public async Task<GroupClient> MemberAsync(string clientId, bool withStacks)
    {
        try
        {
            var info = ConsumerRunningInfo.Decode((await ReportAsync(clientId, withStacks).ConfigureAwait(false)).Span);
            // The stacks are those of the whole process. Newer clients name their threads after their group.
            var all = ThreadStack.FindHandlers(info.Jstack);
            var own = all.Where(thread => thread.Name.Contains($"_{group}_", StringComparison.Ordinal)).ToList();
            return new(clientId, info with { Jstack = null }) { Handlers = own.Count > 0 ? own : all };
        }
        catch (Exception e) when (FigureReader.IsFailure(e))
        {
            return new(clientId, null, e.Message);
        }
    }

    /// <summary>Returns the queues of a topic in which the group has no offsets. All their messages count as its backlog.</summary>
    public async Task<IReadOnlyList<KeyValuePair<MessageQueue, ConsumeOffset>>> UnstartedAsync(string topic)
    {
        var queues = Counted(await Reader.QueuesAsync(topic).ConfigureAwait(false));
        return
        [
            .. queues.Select(static one => KeyValuePair.Create(one.Key, new ConsumeOffset(one.Value.MaxOffset, one.Value.MinOffset, 0))),
        ];
    }

    /// <summary>Returns when the first unconsumed message of each queue was stored. No message is transferred for it.</summary>
    public async Task<Dictionary<MessageQueue, DateTimeOffset>> WaitsSinceAsync(string broker, string topic, DateTimeOffset now)
    {
        var fields = new TopicGroupRequestHeader(topic, group).ToExtFields();
        var answer = await TryAsync(broker, async address =>
            ConsumeTimeSpans.Decode((await AskAsync(address, RequestCode.QueryConsumeTimeSpan, fields).ConfigureAwait(false)).Span))
            .ConfigureAwait(false);
        var times = new Dictionary<MessageQueue, DateTimeOffset>();
        foreach (var span in answer?.Spans ?? [])
        {
            // For a message that is deleted, and without an offset, Apache's brokers count the delay from 1970.
            var isFromFirst = span.DelayTimeMs > span.MaxTimeStamp / 2 || (span.DelayTimeMs <= 0 && span.ConsumeTimeStamp <= 0);
            if (!isFromFirst) times[span.Queue] = now.AddMilliseconds(-Math.Max(0, span.DelayTimeMs));
            else if (span.MinTimeStamp > 0) times[span.Queue] = DateTimeOffset.FromUnixTimeMilliseconds(span.MinTimeStamp);
        }

        return times;
    }

    /// <returns>Null when the queue's broker doesn't tell.</returns>
    public Task<long?> EndAsync(MessageQueue queue) => TryAsync<long?>(queue.BrokerName, async address =>
        await call.Admin.GetMaxOffsetAsync(address, queue.Topic, queue.QueueId, call.Token).ConfigureAwait(false));

    public Task<NextMessage?> NextAsync(MessageQueue queue, long offset) => TryAsync(queue.BrokerName, address =>
        MessageFinder.ReadQueueAsync(call, address, (queue.Topic, queue.QueueId), offset, batch: 1)
            .Select(static record => new NextMessage(MessageId.Create(record.StoreHost, record.PhysicalOffset), record.QueueOffset))
            .FirstOrDefaultAsync(call.Token).AsTask());

    /// <returns>Null when no broker knows lite topics of the group.</returns>
    public async Task<LiteLag?> LiteAsync()
    {
        var answers = await Reader.FromEachAsync(node => call.Admin.Groups.GetLiteInfoAsync(node.Address, group, call.Token))
            .ConfigureAwait(false);
        // A broker without the parent topic refuses the request, and has no part of the backlog.
        foreach (var (broker, reason) in answers.Gaps.Where(static gap => gap.Value is not RocketMQResponseException))
            Gaps.TryAdd(broker, reason);
        if (answers.Value.Values is not { Count: > 0 } parts) return null;
        var longest = parts.SelectMany(static part => part.Longest)
            .AggregateBy(static one => one.Key, 0L, static (sum, one) => sum + one.Value);
        return new(
            parts.Sum(static part => part.Backlog),
            parts.Min(static part => part.OldestAt > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(part.OldestAt) : (DateTimeOffset?)null),
            [.. longest.OrderByDescending(static one => one.Value).Take(LiteGroupInfo.MaxLiteTopics)]);
    }

    /// <summary>A broker relays the request to the client, which may be connected to some of the brokers only.</summary>
    private async Task<ReadOnlyMemory<byte>> ReportAsync(string clientId, bool withStacks)
    {
        RocketMQException refusal = new RocketMQBrokerNotFoundException(null);
        foreach (var address in masters.Values)
        {
            try
            {
                Interlocked.Increment(ref _reports);
                var fields = new GetConsumerRunningInfoRequestHeader(group, clientId, withStacks).ToExtFields();
                return await AskAsync(address, RequestCode.GetConsumerRunningInfo, fields).ConfigureAwait(false);
            }
            catch (RocketMQResponseException e)
            {
                refusal = e;
            }
        }

        throw refusal;
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(string address, int code, ExtFields fields) =>
        (await call.Connection.DemandAsync(address, RemotingCommand.CreateRequest(code, fields), call.Token).ConfigureAwait(false)).Body;

    private async Task<T?> TryAsync<T>(string broker, Func<string, Task<T>> ask) =>
        (await Reader.FromEachAsync(node => ask(node.Address), name => name == broker).ConfigureAwait(false))
            .Value.GetValueOrDefault(broker);
}
