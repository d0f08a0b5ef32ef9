using System.Collections.Concurrent;
using System.Net;
using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Scripted;

/// <summary>What a <see cref="ScriptedBroker"/> stores, and how it answers when its script says nothing.</summary>
internal sealed class BrokerContent(int queues)
{
    private readonly Lock _gate = new();

    // All under _gate.
    private readonly List<MessageRecord> _log = [];
    private readonly Dictionary<(string Topic, int Id), StoredQueue> _queues = [];
    private readonly Dictionary<(string Group, string Topic, int Id), long> _offsets = [];
    private readonly Dictionary<string, HashSet<string>> _members = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Group, MessageQueue Queue), string> _locks = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ScriptedPops? _pops;

    public IPEndPoint Host { get; set; } = new(IPAddress.Loopback, 0);

    /// <summary>The store time of the next messages, in Unix milliseconds.</summary>
    public long NowMs { get; set; }

    private ScriptedPops Pops => _pops ??= new(All);

    public int QueuesOf(string topic) => topic == ScriptedCluster.Topic ? queues
        : PopTopics.IsRetry(topic) || topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal) ? 1
        : 0;

    /// <summary>The group's progress; -1: none.</summary>
    public long Progress(string group, int queue, string topic = ScriptedCluster.Topic)
    {
        lock (_gate) return _offsets.GetValueOrDefault((group, topic, queue), -1);
    }

    public void SetProgress(string group, int queue, long offset)
    {
        lock (_gate) _offsets[(group, ScriptedCluster.Topic, queue)] = offset;
    }

    public void LoseProgress()
    {
        lock (_gate) _offsets.Clear();
    }

    /// <summary>Each queue's messages, with those that retention removed.</summary>
    public List<List<MessageRecord>> All(string topic = ScriptedCluster.Topic)
    {
        lock (_gate) return [.. Enumerable.Range(0, QueuesOf(topic)).Select(id => Queue(topic, id).Records.ToList())];
    }

    public List<HandedOut> Popped()
    {
        lock (_gate) return Pops.All;
    }

    public void Store(int queue, params string[] bodies)
    {
        lock (_gate)
        {
            foreach (var body in bodies) Append(ScriptedCluster.Topic, queue, Encoding.UTF8.GetBytes(body), default);
        }
    }

    /// <summary>Another client is in the group too.</summary>
    public void Join(string group, string clientId)
    {
        lock (_gate) MembersOf(group).Add(clientId);
    }

    public List<string> Members(string group)
    {
        lock (_gate) return [.. MembersOf(group)];
    }

    /// <summary>That client is gone, with its membership and its locks.</summary>
    public void Forget(string clientId)
    {
        lock (_gate)
        {
            foreach (var members in _members.Values) members.Remove(clientId);
            foreach (var held in _locks.Where(held => held.Value == clientId).ToList()) _locks.TryRemove(held);
        }
    }

    /// <summary>Changes what a queue tells of its bounds, as retention does or a master that holds less than the last one.</summary>
    public void Change(int queue, Action<StoredQueue> change)
    {
        lock (_gate)
        {
            change(Queue(ScriptedCluster.Topic, queue));
            Signal();
        }
    }

    public async ValueTask<RemotingCommand?> AnswerAsync(RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Code == RequestCode.PopMessage) return await PopAsync(request, cancellationToken);
        if (request.Code != RequestCode.PullMessage)
        {
            lock (_gate) return Answer(request);
        }

        RequestHeader.TryRead<PullMessageRequestHeader>(request.ExtFields, out var header, out _);
        var limit = Task.Delay(TimeSpan.FromMilliseconds(header!.SuspendTimeoutMillis), TestClock.Current, cancellationToken);
        // As at a real broker, a pull commits when it arrives, and not again when its wait ends.
        if (header.Has(PullSysFlag.CommitOffset))
        {
            lock (_gate) _offsets[KeyOf(request.ExtFields)] = header.CommitOffset;
        }

        while (true)
        {
            Task changed;
            lock (_gate)
            {
                var answer = Pull(request, header);
                if (answer.Code != ResponseCode.PullNotFound || limit.IsCompleted) return answer;
                changed = _changed.Task;
            }

            await Task.WhenAny(changed, limit);
        }
    }

    /// <summary>A waiting pop looks again and again, because messages also become visible with time.</summary>
    private async Task<RemotingCommand> PopAsync(RemotingCommand request, CancellationToken cancellationToken)
    {
        var until = ScriptedPops.Now + request.ExtFields.GetInt64("pollTime", 0);
        for (; ; await Task.Delay(TimeSpan.FromMilliseconds(20), TestClock.Current, cancellationToken))
        {
            lock (_gate)
            {
                var answer = Pops.Pop(request);
                if (answer.Code != ResponseCode.PollingTimeout || ScriptedPops.Now >= until) return answer;
            }
        }
    }

    private RemotingCommand Answer(RemotingCommand request)
    {
        var fields = request.ExtFields;
        switch (request.Code)
        {
            case RequestCode.SendMessageV2: return Send(request);
            case RequestCode.HeartBeat:
                var beat = HeartbeatData.Decode(request.Body.Span);
                foreach (var consumer in beat.Consumers) MembersOf(consumer.GroupName).Add(beat.ClientId);
                return request.CreateResponse(ResponseCode.Success);
            case RequestCode.UnregisterClient:
                MembersOf(fields["consumerGroup"] ?? "").Remove(fields["clientID"] ?? "");
                return request.CreateResponse(ResponseCode.Success);
            case RequestCode.GetConsumerListByGroup:
                return request.CreateResponse(ResponseCode.Success, body: new ConsumerIdList(MembersOf(fields["consumerGroup"]!)).Encode());
            case RequestCode.QueryConsumerOffset:
                return _offsets.TryGetValue(KeyOf(fields), out var offset)
                    ? request.Offset(offset) : request.CreateResponse(ResponseCode.QueryNotFound, "Not found");
            case RequestCode.UpdateConsumerOffset:
                _offsets[KeyOf(fields)] = fields.GetInt64("commitOffset", -1);
                return request.CreateResponse(ResponseCode.Success);
            case RequestCode.GetMaxOffset: return request.Offset(Queue(fields["topic"]!, (int)fields.GetInt64("queueId", 0)).End);
            case RequestCode.GetMinOffset: return request.Offset(Queue(fields["topic"]!, (int)fields.GetInt64("queueId", 0)).Begin);
            case RequestCode.LockBatchMq: return Lock(request);
            case RequestCode.UnlockBatchMq:
                var unlock = LockBatchBody.Decode(request.Body.Span);
                foreach (var queue in unlock.Queues) _locks.TryRemove(new((unlock.ConsumerGroup, queue), unlock.ClientId));
                return request.CreateResponse(ResponseCode.Success);
            case RequestCode.ConsumerSendMsgBack: return TakeBack(request);
            case RequestCode.AckMessage: return Pops.Acknowledge(request);
            case RequestCode.ChangeMessageInvisibletime: return Pops.Change(request);
            case RequestCode.EndTransaction: return request.CreateResponse(ResponseCode.Success);
            default: return request.CreateResponse(ResponseCode.RequestCodeNotSupported);
        }
    }

    private RemotingCommand Send(RemotingCommand request)
    {
        SendMessageRequestHeader.TryRead(request, out var header, out _);
        if (header.QueueId >= QueuesOf(header.Topic))
            return request.CreateResponse(ResponseCode.SystemError, $"request queueId[{header.QueueId}] is illegal");
        var properties = Encoding.UTF8.GetBytes(header.Properties ?? "");
        if (properties.Length > short.MaxValue) return request.CreateResponse(ResponseCode.MessageIllegal, "the properties are too long");
        var isDead = PopTopics.IsRetry(header.Topic) && header.ReconsumeTimes > header.MaxReconsumeTimes;
        var topic = isDead ? TopicNames.Dlq(header.Topic[TopicNames.RetryPrefix.Length..]) : header.Topic;
        // A rolled back record gets no place in a queue.
        var stored = header.SysFlag == MessageSysFlag.TransactionRollback
            ? null
            : Append(topic, header.QueueId, request.Body.ToArray(), properties, header.ReconsumeTimes ?? 0);
        var answer = request.CreateResponse(ResponseCode.Success);
        var id = Protocol.Messages.MessageId.Create(Host, stored?.PhysicalOffset ?? 0);
        new SendMessageResponseHeader { MsgId = id, QueueId = header.QueueId, QueueOffset = stored?.QueueOffset ?? 0 }
            .AddTo(answer.ExtFields);
        return answer;
    }

    private RemotingCommand TakeBack(RemotingCommand request)
    {
        RequestHeader.TryRead<ConsumerSendMsgBackRequestHeader>(request.ExtFields, out var header, out _);
        if (header!.Offset >= _log.Count) return request.CreateResponse(ResponseCode.SystemError, "look message by offset failed");
        var record = _log[(int)header.Offset];
        var properties = MessageProperties.With(record.Properties.Span, MessageProperties.RetryTopic, header.OriginTopic ?? record.Topic);
        var isDead = header.DelayLevel < 0 || record.ReconsumeTimes >= header.MaxReconsumeTimes;
        var topic = isDead ? TopicNames.Dlq(header.Group) : TopicNames.Retry(header.Group);
        Append(topic, 0, record.Body, properties, record.ReconsumeTimes + 1);
        return request.CreateResponse(ResponseCode.Success);
    }

    private RemotingCommand Lock(RemotingCommand request)
    {
        var body = LockBatchBody.Decode(request.Body.Span);
        var held = body.Queues.Where(queue => _locks.TryAdd((body.ConsumerGroup, queue), body.ClientId)
            || _locks[(body.ConsumerGroup, queue)] == body.ClientId).ToList();
        return request.CreateResponse(ResponseCode.Success, body: new LockedQueuesBody(held).Encode());
    }

    private RemotingCommand Pull(RemotingCommand request, PullMessageRequestHeader header)
    {
        var queue = Queue(header.Topic, header.QueueId);
        var (code, next) = header.QueueOffset < queue.Begin ? (ResponseCode.PullOffsetMoved, queue.Begin)
            : header.QueueOffset > queue.End ? (ResponseCode.PullOffsetMoved, queue.End)
            : header.QueueOffset == queue.End ? (ResponseCode.PullNotFound, queue.End)
            : (ResponseCode.Success, Math.Min(queue.End, header.QueueOffset + header.MaxMsgNums));
        var found = code == ResponseCode.Success ? queue.Records[(int)header.QueueOffset..(int)next] : [];
        var answer = request.CreateResponse(code, body: MessageRecordCodec.EncodeAll(found));
        new PullMessageResponseHeader { NextBeginOffset = next, MinOffset = queue.Begin, MaxOffset = queue.End }.AddTo(answer.ExtFields);
        return answer;
    }

    private MessageRecord Append(string topic, int id, ReadOnlyMemory<byte> body, ReadOnlyMemory<byte> properties, int reconsumeTimes = 0)
    {
        var queue = Queue(topic, id);
        var record = new MessageRecord
        {
            Topic = topic,
            QueueId = id,
            QueueOffset = queue.End,
            PhysicalOffset = _log.Count,
            Body = body,
            Properties = properties,
            ReconsumeTimes = reconsumeTimes,
            BornHost = Host,
            StoreHost = Host,
            StoreTimestamp = NowMs,
        };
        _log.Add(record);
        queue.Records.Add(record);
        Signal();
        return record;
    }

    private void Signal()
    {
        _changed.TrySetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private StoredQueue Queue(string topic, int id) =>
        _queues.TryGetValue((topic, id), out var queue) ? queue : _queues[(topic, id)] = new StoredQueue();

    private HashSet<string> MembersOf(string group) =>
        _members.TryGetValue(group, out var members) ? members : _members[group] = new(StringComparer.Ordinal);

    private static (string Group, string Topic, int Id) KeyOf(ExtFields fields) =>
        (fields["consumerGroup"]!, fields["topic"]!, (int)fields.GetInt64("queueId", 0));
}

internal sealed class StoredQueue
{
    /// <summary>By offset, those before <see cref="Begin"/> too.</summary>
    public List<MessageRecord> Records { get; } = [];

    /// <summary>The oldest message that is still there.</summary>
    public long Begin { get; set; }

    /// <summary>One past the last message.</summary>
    public long End => Records.Count;
}
