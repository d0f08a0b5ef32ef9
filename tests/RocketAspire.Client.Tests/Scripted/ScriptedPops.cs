using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Scripted;

/// <param name="PopTime">Identifies the receipt that counts.</param>
/// <param name="VisibleAt">Unix milliseconds.</param>
/// <param name="Times">How often pops have handed it out.</param>
/// <param name="HasWaited">The last pop was one that may wait, which its consumer can't withdraw.</param>
internal sealed record HandedOut(MessageRecord Record, long PopTime, long VisibleAt, int Times, bool HasWaited, bool IsAcknowledged = false)
{
    public string? AttemptId { get; init; }

    public bool IsHiddenAt(long nowMs) => !IsAcknowledged && nowMs < VisibleAt;
}

/// <summary>
/// Pop for one group of a <see cref="BrokerContent"/>, whose lock guards it. Unlike with a real broker, a message whose invisible time has
/// ended comes again from its own queue, so that it keeps its place.
/// </summary>
/// <param name="queuesOf">Returns the messages of each queue of a topic.</param>
internal sealed class ScriptedPops(Func<string, List<List<MessageRecord>>> queuesOf)
{
    private readonly Dictionary<(string? Topic, int Queue, long Offset), HandedOut> _out = [];
    private readonly HashSet<string?> _waited = [];
    private long _lastPopTime;
    private int _turn;

    public static long Now => TestClock.Now.ToUnixTimeMilliseconds();

    public List<HandedOut> All => [.. _out.Values];

    public RemotingCommand Pop(RemotingCommand request)
    {
        if (!RequestHeader.TryRead<PopMessageRequestHeader>(request.ExtFields, out var header, out var problem))
            return request.CreateResponse(ResponseCode.SystemError, problem);
        var (queues, now, isOrder) = (queuesOf(header.Topic), Now, header.Order == true);
        // A repeated attempt replaces its earlier answer in the queues that it asks for.
        var asked = _out.Where(one => header.QueueId < 0 || one.Key.Queue == header.QueueId);
        foreach (var (key, earlier) in asked.Where(one => header.AttemptId is { } id && one.Value.AttemptId == id).ToList())
            _out[key] = earlier with { VisibleAt = 0, Times = earlier.Times - 1, AttemptId = null };
        if (header is { PollTime: > 0, AttemptId: { } attempt }) _waited.Add(attempt);
        var hasWaited = header.PollTime > 0 || _waited.Contains(header.AttemptId);
        var first = _turn++;
        var visible = queues.Select((_, index) => (first + index) % queues.Count).Where(id => header.QueueId < 0 || id == header.QueueId)
            .SelectMany(id => Visible(queues[id], isOrder, now)).ToList();
        var (popTime, body, taken) = (NewPopTime(), new MemoryStream(), visible.Take(header.MaxMsgNums).ToList());
        foreach (var record in taken)
        {
            var before = _out.GetValueOrDefault(KeyOf(record))?.Times ?? 0;
            _out[KeyOf(record)] = new(record, popTime, now + header.InvisibleTime, before + 1, hasWaited) { AttemptId = header.AttemptId };
            body.Write(Encode(record, record.ReconsumeTimes + before));
        }

        var answer = request.CreateResponse(taken.Count > 0 ? ResponseCode.Success : ResponseCode.PollingTimeout, body: body.ToArray());
        new PopMessageResponseHeader
        {
            PopTime = popTime,
            InvisibleTime = header.InvisibleTime,
            ReviveQid = isOrder ? PopReceipt.OrderReviveQid : 0,
            RestNum = visible.Count - taken.Count,
        }.AddTo(answer.ExtFields);
        return answer;
    }

    /// <summary>As a real broker does, it answers an old receipt with success and ignores it.</summary>
    public RemotingCommand Acknowledge(RemotingCommand request)
    {
        if (Current(request) is { } message) _out[KeyOf(message.Record)] = message with { IsAcknowledged = true };
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>Only a message out of order gets a new receipt.</summary>
    public RemotingCommand Change(RemotingCommand request)
    {
        var (receipt, time) = (PopReceipt.Parse(request.ExtFields["extraInfo"])!, request.ExtFields.GetInt64("invisibleTime", 0));
        var popTime = receipt.IsOrder ? receipt.PopTime : NewPopTime();
        if (Current(request) is { } message) _out[KeyOf(message.Record)] = message with { PopTime = popTime, VisibleAt = Now + time };
        var answer = request.CreateResponse(ResponseCode.Success);
        new ChangeInvisibleTimeResponseHeader(popTime, time, receipt.ReviveQid).AddTo(answer.ExtFields);
        return answer;
    }

    /// <summary>In order: none while one is hidden, and then all from the first that isn't acknowledged.</summary>
    private IEnumerable<MessageRecord> Visible(List<MessageRecord> queue, bool isOrder, long now)
    {
        if (!isOrder) return queue.Where(record => !IsDone(record) && !IsHidden(record));
        return queue.Exists(IsHidden) ? [] : queue.SkipWhile(IsDone);

        bool IsDone(MessageRecord record) => _out.GetValueOrDefault(KeyOf(record))?.IsAcknowledged == true;

        bool IsHidden(MessageRecord record) => _out.GetValueOrDefault(KeyOf(record))?.IsHiddenAt(now) == true;
    }

    private HandedOut? Current(RemotingCommand request)
    {
        var fields = request.ExtFields;
        var message = _out.GetValueOrDefault((fields["topic"], fields.GetInt32("queueId", -1), fields.GetInt64("offset", -1)));
        return message?.PopTime == PopReceipt.Parse(fields["extraInfo"])?.PopTime ? message : null;
    }

    private long NewPopTime() => _lastPopTime = Math.Max(Now, _lastPopTime + 1);

    private static (string?, int, long) KeyOf(MessageRecord record) => (record.Topic, record.QueueId, record.QueueOffset);

    private static byte[] Encode(MessageRecord record, int reconsumeTimes) => MessageRecordCodec.EncodeAll(new MessageRecord
    {
        Topic = record.Topic,
        QueueId = record.QueueId,
        QueueOffset = record.QueueOffset,
        PhysicalOffset = record.PhysicalOffset,
        Body = record.Body,
        Properties = record.Properties,
        ReconsumeTimes = reconsumeTimes,
        BornHost = record.BornHost,
        StoreHost = record.StoreHost,
    });
}
