using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Faults.Deliveries;

/// <summary>
/// Applies the plan's faults to consumers that pop. An answer or an acknowledgement is lost, and the broker delivers the message again
/// after its invisible time.
/// </summary>
internal sealed class PopFaults(IDeliveryPlan plan)
{
    private const int MaxMarks = 100_000;

    private static readonly TimeSpan CopyLifetime = TimeSpan.FromSeconds(1);

    // Messages whose next acknowledgement is lost.
    private readonly ConcurrentDictionary<(string Broker, string Group, string Topic, int Queue, long At), OutgoingDelivery> _marks = new();

    // Answers that the next pop gets as well.
    private readonly ConcurrentDictionary<(string Broker, string? Group, string? Topic, string? QueueId), Copy> _copies = new();

    public bool HasCopies => !_copies.IsEmpty;

    /// <summary>How many answers wait for a second consumer. It drops old ones, so that a wait ends when no such consumer comes.</summary>
    public int Count
    {
        get
        {
            if (_copies.IsEmpty) return 0;
            foreach (var pair in _copies)
                if (Stopwatch.GetElapsedTime(pair.Value.MadeAt) > CopyLifetime) _copies.TryRemove(pair);
            return _copies.Count;
        }
    }

    public RemotingCommand Filter(string broker, RemotingCommand request, RemotingCommand response)
    {
        var (group, topic) = (request.ExtFields["consumerGroup"]!, request.ExtFields["topic"]!);
        var deliveries = MessageRecordCodec.DecodeAll(response.Body).ConvertAll(record => new OutgoingDelivery(group, topic, record, true));
        if (deliveries.FindAll(one => plan.Takes(DeliveryFault.Reordering, one)) is { Count: > 0 } late)
        {
            foreach (var one in late)
                plan.Fired(DeliveryFault.Reordering, one, $"the answer to group {group} is lost, so it comes after its invisible time");
            var empty = request.CreateResponse(ResponseCode.PollingTimeout, "NO_MESSAGE_IN_QUEUE");
            foreach (var key in (string[])["popTime", "invisibleTime", "reviveQid", "restNum"])
                empty.ExtFields.Add(key, response.ExtFields[key]);
            return empty;
        }

        // Consumers that never acknowledge must not fill the memory.
        if (_marks.Count > MaxMarks) _marks.Clear();
        var isOrdered = request.Code == RequestCode.PopLiteMessage || request.ExtFields.GetBoolean("order", false);
        foreach (var one in deliveries)
        {
            plan.Delivered(one);
            if (plan.Takes(DeliveryFault.Redelivery, one)) _marks[(broker, group, topic, one.Record.QueueId, one.Record.QueueOffset)] = one;
        }

        if (!isOrdered && deliveries.FindAll(one => plan.Takes(DeliveryFault.TwoInstances, one)) is { Count: > 0 } shared)
            _copies[KeyOf(broker, request)] = new Copy(CopyOf(response, request), shared);
        return response;
    }

    /// <summary>The answer that an earlier pop got too; null when there is none for this one.</summary>
    public RemotingCommand? TakeCopy(string broker, RemotingCommand request)
    {
        if (!HasCopies || !_copies.TryRemove(KeyOf(broker, request), out var copy)) return null;
        foreach (var one in copy.Deliveries)
        {
            plan.Fired(DeliveryFault.TwoInstances, one, $"a second pop of group {one.Group} gets it too");
            plan.Delivered(one);
        }

        return CopyOf(copy.Answer, request);
    }

    /// <summary>Whether the whole request is lost. From a batch, it removes the acknowledgements that are lost.</summary>
    public bool Loses(string broker, RemotingCommand request)
    {
        if (_marks.IsEmpty) return false;
        if (request is { Code: RequestCode.AckMessage, ExtFields: var fields })
        {
            var (queueId, offset) = (fields.GetInt32("queueId", -1), fields.GetInt64("offset", -1));
            return Loses(broker, fields["consumerGroup"] ?? "", fields["topic"] ?? "", queueId, offset);
        }

        var body = BatchAckBody.Decode(request.Body.Span);
        var rest = body.Acks
            .Select(ack => ack with { Offsets = [.. ack.Offsets.Where(at => !Loses(broker, ack.Group, ack.Topic, ack.QueueId, at))] })
            .Where(static ack => ack.Offsets.Count > 0).ToList();
        request.Body = (body with { Acks = rest }).Encode();
        return rest.Count == 0;
    }

    private bool Loses(string broker, string group, string topic, int queueId, long offset)
    {
        if (!_marks.TryRemove((broker, group, PopTopics.Normal(topic, group), queueId, offset), out var delivery)) return false;
        plan.Fired(DeliveryFault.Redelivery, delivery, $"the acknowledgement of group {group} is lost");
        return true;
    }

    private static (string, string?, string?, string?) KeyOf(string broker, RemotingCommand pop) =>
        (broker, pop.ExtFields["consumerGroup"], pop.ExtFields["topic"], pop.ExtFields["queueId"]);

    private static RemotingCommand CopyOf(RemotingCommand response, RemotingCommand request)
    {
        var copy = request.CreateResponse(response.Code, response.Remark, response.Body.ToArray());
        foreach (var (key, value) in response.ExtFields) copy.ExtFields.Add(key, value);
        return copy;
    }

    private sealed record Copy(RemotingCommand Answer, List<OutgoingDelivery> Deliveries)
    {
        public long MadeAt { get; } = Stopwatch.GetTimestamp();
    }
}
