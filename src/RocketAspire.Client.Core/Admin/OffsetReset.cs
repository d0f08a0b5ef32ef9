using RocketAspire.Client.Common;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Admin;

/// <summary>One reset of a group's offsets in a topic, to a point in time or (null) to the ends of the queues.</summary>
internal sealed class OffsetReset(AdminCalls calls, string topic, string group, DateTimeOffset? time, bool maySkip)
{
    // Unix milliseconds; a negative number selects the end of each queue, so a time before 1970 must not become one.
    private readonly ResetOffsetRequestHeader _header =
        new(topic, group, time is { } at ? Math.Max(0, at.ToUnixTimeMilliseconds()) : -1, maySkip);

    /// <summary>The new offset of each queue so far.</summary>
    public Dictionary<MessageQueue, long> Offsets { get; } = [];

    public async Task RunAsync(string address, CancellationToken cancellationToken)
    {
        if (!maySkip && await IgnoresDirectionAsync(address, cancellationToken).ConfigureAwait(false))
        {
            var stats = await StatsAsync(address, cancellationToken).ConfigureAwait(false);
            // A group that reads lite topics has no offsets in the queues. Our broker says so, and keeps the direction for it.
            if (stats.ExtFields["liteParent"] == topic && await TryAskAsync(address, _header, cancellationToken).ConfigureAwait(false))
                return;
            foreach (var (queue, current, target) in await TargetsAsync(address, stats, cancellationToken).ConfigureAwait(false))
            {
                if (target == current) Offsets[queue] = current;
                else await SetAsync(address, queue, target, asksBroker: true, cancellationToken).ConfigureAwait(false);
            }
        }
        else if (!await TryAskAsync(address, _header, cancellationToken).ConfigureAwait(false))
        {
            var stats = await StatsAsync(address, cancellationToken).ConfigureAwait(false);
            foreach (var (queue, current, target) in await TargetsAsync(address, stats, cancellationToken).ConfigureAwait(false))
            {
                // Storing the same offset again would send a group that pops back to its oldest open message.
                if (!maySkip && target == current) Offsets[queue] = current;
                else await StoreAsync(address, queue, target, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <param name="asksBroker">The broker resets single queues. Otherwise, the group must have no clients.</param>
    public async Task SetAsync(string address, MessageQueue queue, long offset, bool asksBroker, CancellationToken cancellationToken)
    {
        var single = _header with { QueueId = queue.QueueId, Offset = offset };
        if (asksBroker && await TryAskAsync(address, single, cancellationToken).ConfigureAwait(false)) return;
        await StoreAsync(address, queue, offset, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Brokers of 5.x move offsets forward although the request forbids it. They can reset single queues instead.</summary>
    private async Task<bool> IgnoresDirectionAsync(string address, CancellationToken cancellationToken)
    {
        var fields = new TopicQueueRequestHeader(topic, 0).ToExtFields();
        var answer = await calls.DemandAsync(address, RequestCode.GetMaxOffset, fields, cancellationToken).ConfigureAwait(false);
        return answer.Version >= RocketMQVersion.V5_0_0;
    }

    /// <summary>False: the broker resets only through connected clients, and the group has none.</summary>
    private async Task<bool> TryAskAsync(string address, ResetOffsetRequestHeader header, CancellationToken cancellationToken)
    {
        const int Code = RequestCode.InvokeBrokerToResetOffset;
        var answer = await calls.AskAsync(address, Code, header.ToExtFields(), cancellationToken).ConfigureAwait(false);
        if (answer.Code == ResponseCode.ConsumerNotOnline) return false;
        answer.Demand(address, Code);
        foreach (var (queue, offset) in ResponseBody.Read(address, Code, answer, QueueOffsetsBody.Decode).Offsets) Offsets[queue] = offset;
        return true;
    }

    private async Task<RemotingCommand> StatsAsync(string address, CancellationToken cancellationToken)
    {
        var request = new GetConsumeStatsRequestHeader(group, topic).ToExtFields();
        return await calls.DemandAsync(address, RequestCode.GetConsumeStats, request, cancellationToken).ConfigureAwait(false);
    }

    private async Task<List<(MessageQueue Queue, long Current, long Target)>> TargetsAsync(
        string address, RemotingCommand stats, CancellationToken cancellationToken)
    {
        var table = ResponseBody.Read(address, RequestCode.GetConsumeStats, stats, ConsumeStats.Decode);
        List<(MessageQueue, long, long)> targets = [];
        foreach (var (queue, place) in table.Queues.Where(pair => pair.Key.Topic == topic))
        {
            var target = place.BrokerOffset;
            if (time is not null)
            {
                var fields = new SearchOffsetRequestHeader(topic, queue.QueueId, _header.Timestamp).ToExtFields();
                target = await calls.OffsetAsync(address, RequestCode.SearchOffsetByTimestamp, fields, cancellationToken)
                    .ConfigureAwait(false);
            }

            targets.Add((queue, place.ConsumerOffset, maySkip ? target : Math.Min(target, place.ConsumerOffset)));
        }

        return targets;
    }

    private async Task StoreAsync(string address, MessageQueue queue, long offset, CancellationToken cancellationToken)
    {
        var fields = new UpdateConsumerOffsetRequestHeader(group, topic, queue.QueueId, offset).ToExtFields();
        await calls.DemandAsync(address, RequestCode.UpdateConsumerOffset, fields, cancellationToken).ConfigureAwait(false);
        Offsets[queue] = offset;
    }
}
