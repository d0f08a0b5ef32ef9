using System.Buffers.Binary;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations.Reading;

/// <summary>
/// Reads the queues, offsets and messages of one broker. It requests each table once, on first use, and the ranges of queues on each call.
/// </summary>
internal class BrokerReader(OperationContext call, string address)
{
    public const int UsualDelayLevels = 18;

    private const int PullSize = 32;

    private Task<IReadOnlyDictionary<string, string>>? _runtime;

    public OperationContext Call => call;

    public string Address => address;

    /// <summary>The broker group; null when the caller knows only the address.</summary>
    public string? Group { get; init; }

    public string Name { get => field ?? address; init; }

    /// <summary>For the offset table and the list of a topic's queues; null takes the connection's timeout.</summary>
    public TimeSpan? Timeout { get; init; }

    public Task<IReadOnlyDictionary<string, TopicConfig>> Topics => field ??= MasterTables.TopicsAsync(call, address);

    public Task<IReadOnlyDictionary<string, SubscriptionGroupConfig>> Groups => field ??= MasterTables.GroupsAsync(call, address);

    public Task<BrokerSetup> Setup => field ??= BrokerSetup.ReadAsync(call.Connection, address, call.Token);

    public Task<IReadOnlyDictionary<string, string>> Runtime => _runtime ??= BrokerRuntime.ReadAsync(call.Connection, address, call.Token);

    public Task<OffsetTable> Offsets => field ??= ReadOffsetsAsync();

    public static int DelayLevelsOf(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault("messageDelayLevel")?.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length ?? UsualDelayLevels;

    public ReadGap GapOf(GapReason reason, Exception? failure = null) => new(reason, Group, Name, failure);

    /// <summary>The range is empty when the broker lacks the queue.</summary>
    public async Task<QueueRange> QueueAsync(string topic, int id)
    {
        var end = await call.Admin.GetMaxOffsetAsync(address, topic, id, call.Token).ConfigureAwait(false);
        if (end <= 0) return new(topic, id, 0, 0);
        var first = await call.Admin.GetMinOffsetAsync(address, topic, id, call.Token).ConfigureAwait(false);
        return new(topic, id, Math.Max(0, first), end);
    }

    /// <summary>Returns the first queues of a topic in the order of their ids, also those that the broker doesn't list.</summary>
    public async Task<List<QueueRange>> QueuesAsync(string topic, int count)
    {
        var listed = count > 1 ? await TryListQueuesAsync(topic).ConfigureAwait(false) : null;
        List<QueueRange> queues = [.. (listed ?? []).Take(count)];
        while (queues.Count < count) queues.Add(await QueueAsync(topic, queues.Count).ConfigureAwait(false));
        return queues;
    }

    /// <summary>Returns all queues that a topic has in the broker's table; none when the table lacks the topic.</summary>
    public async Task<List<QueueRange>> QueuesAsync(string topic)
    {
        var topics = await Topics.ConfigureAwait(false);
        if (!topics.TryGetValue(topic, out var config)) return [];
        return await QueuesAsync(topic, Math.Max(config.ReadQueueNums, config.WriteQueueNums)).ConfigureAwait(false);
    }

    /// <summary>Returns the queues that one request lists. Most brokers list only the write queues.</summary>
    /// <returns>Empty when the broker lacks the topic.</returns>
    public async Task<List<QueueRange>> ListQueuesAsync(string topic)
    {
        try
        {
            return await AskForQueuesAsync(topic).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (e.Code == ResponseCode.TopicNotExist)
        {
            return [];
        }
    }

    /// <summary>Like <see cref="ListQueuesAsync"/>, but null when the broker refuses, or lists no queues from 0 on.</summary>
    public async Task<List<QueueRange>?> TryListQueuesAsync(string topic)
    {
        try
        {
            var queues = await AskForQueuesAsync(topic).ConfigureAwait(false);
            var countsFromZero = queues.Count > 0 && queues[^1].Id == queues.Count - 1;
            return countsFromZero ? queues : null;
        }
        catch (RocketMQResponseException e)
        {
            return e.Code == ResponseCode.TopicNotExist ? [] : null;
        }
    }

    /// <summary>Returns the messages that wait in each delay level, as of <see cref="Runtime"/>. Level 1 is queue 0.</summary>
    public async Task<List<QueueRange>> DelayedAsync(int levels)
    {
        var runtime = await Runtime.ConfigureAwait(false);
        var queues = await QueuesAsync(TopicNames.Schedule, levels).ConfigureAwait(false);
        return queues.ConvertAll(queue => queue.From(runtime.NextOfDelayLevel(queue.Id + 1)));
    }

    /// <summary>Returns an offset of the timer's queue before which a master or leader has delivered each timer; 0 when unknown.</summary>
    /// <remarks>
    /// The check point tells up to which offset the broker's count of waiting timers is complete, so it is read before that count.
    /// Source of its layout:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/timer/TimerCheckpoint.java
    /// </remarks>
    public async Task<long> DeliveredTimersAsync()
    {
        const int OffsetAt = 2 * sizeof(long);
        var request = RemotingCommand.CreateRequest(RequestCode.GetTimerCheckPoint);
        var answer = await call.Connection.AskAsync(address, request, call.Token).ConfigureAwait(false);
        if (answer.Code != ResponseCode.Success || answer.Body.Length < OffsetAt + sizeof(long)) return 0;
        var countedBefore = BinaryPrimitives.ReadInt64BigEndian(answer.Body.Span[OffsetAt..]);
        var runtime = await BrokerRuntime.ReadAsync(call.Connection, address, call.Token).ConfigureAwait(false);
        if (runtime.WaitingTimers == 0)
        {
            var mayHideRetries = await MayHaveRetryTimersAsync().ConfigureAwait(false);
            return mayHideRetries ? 0 : countedBefore;
        }

        // The request is expensive for Apache's brokers, so its answer also serves as Runtime. It can't when timers are skipped: only a
        // later answer shows whether the queues have all that those timers have delivered.
        _runtime ??= Task.FromResult(runtime);
        return 0;
    }

    /// <summary>Returns what <paramref name="keep"/> makes of each message, because thousands of bodies could take gigabytes.</summary>
    public async Task<List<T>> PullAsync<T>(QueueRange range, Func<MessageRecord, T> keep)
    {
        var (kept, _) = await PullRangeAsync(range, keep).ConfigureAwait(false);
        return kept;
    }

    /// <exception cref="InvalidDataException">The broker stops handing out messages before the end of the range.</exception>
    public async Task<List<T>> PullAllAsync<T>(QueueRange range, Func<MessageRecord, T> keep)
    {
        var (kept, reachedEnd) = await PullRangeAsync(range, keep).ConfigureAwait(false);
        if (reachedEnd) return kept;
        throw new InvalidDataException($"{Name} doesn't hand out all messages of queue {range.Id} of topic {range.Topic}");
    }

    private async Task<List<QueueRange>> AskForQueuesAsync(string topic)
    {
        var table = await call.Admin.Topics.StatsAtAsync(address, topic, Timeout, call.Token).ConfigureAwait(false);
        List<QueueRange> queues = [];
        foreach (var (queue, bounds) in table.Queues.OrderBy(static one => one.Key.QueueId))
            queues.Add(new(topic, queue.QueueId, bounds.MinOffset, bounds.MaxOffset) { LastStoredMs = bounds.LastUpdateTimestamp });
        return queues;
    }

    /// <summary>
    /// Apache subtracts each recall from its total of waiting timers, also one without a message, so a total of 0 can hide a retry. Its
    /// counts by topic can't, because no client recalls a retry.
    /// </summary>
    private async Task<bool> MayHaveRetryTimersAsync()
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetTimerMetrics);
        var answer = await call.Connection.AskAsync(address, request, call.Token).ConfigureAwait(false);
        if (answer.Code != ResponseCode.Success) return true;
        return ResponseBody.Read(address, request.Code, answer, CountsRetryTimers);
    }

    /// <param name="metrics"><c>{"timingCount":{"TOPIC":{"count":1}}}</c>.</param>
    internal static bool CountsRetryTimers(ReadOnlySpan<byte> metrics)
    {
        foreach (var (key, metric) in FastJson.Parse(metrics)["timingCount"].Properties)
        {
            var topic = key.AsString() ?? "";
            var isRetryTopic = topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal);
            var isReviveLog = topic.StartsWith(PopTopics.ReviveLog(""), StringComparison.Ordinal);
            if ((isRetryTopic || isReviveLog) && metric["count"].AsInt64(0) > 0) return true;
        }

        return false;
    }

    private async Task<(List<T> Kept, bool ReachedEnd)> PullRangeAsync<T>(QueueRange range, Func<MessageRecord, T> keep)
    {
        List<T> kept = [];
        if (range.Count == 0) return (kept, true);
        var batch = (int)Math.Min(range.Count, PullSize);
        var records = MessageFinder.ReadQueueAsync(call, address, (range.Topic, range.Id), range.First, batch);
        await foreach (var record in records.ConfigureAwait(false))
        {
            if (record.QueueOffset < range.End) kept.Add(keep(record));
            if (record.QueueOffset >= range.End - 1) return (kept, true);
        }

        return (kept, false);
    }

    private async Task<OffsetTable> ReadOffsetsAsync()
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetAllConsumerOffset);
        var answer = await call.Connection.AskAsync(address, request, call.Token, Timeout).ConfigureAwait(false);
        return new(ResponseBody.Read(address, request.Code, answer.Demand(address, request.Code), ConsumerOffsets.Decode));
    }
}
