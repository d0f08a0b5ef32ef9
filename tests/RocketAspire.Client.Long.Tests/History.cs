using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client.Telemetry;
using RocketAspire.Client.Tests.Scripted;

namespace RocketAspire.Client.Long.Tests;

/// <summary>What the producer was told of each message, and what handlers made of each delivery.</summary>
internal sealed class History : IClientObserver
{
    private readonly ConcurrentDictionary<string, Sent> _sent = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<Delivered> _delivered = [];

    public ICollection<string> Handled => [.. _delivered.Select(static message => message.Body)];

    public int SentCount => _sent.Count;

    public void AfterSend(SendObservation send)
    {
        var body = Encoding.UTF8.GetString(send.Message.Body.Span);
        _sent[body] = new(send.Result, send.Error, send.Attempts);
    }

    public void Handle(RocketMQReceivedMessage message) =>
        _delivered.Enqueue(new(Encoding.UTF8.GetString(message.Body.Span), message.Queue.BrokerName, message.Queue.QueueId,
            message.QueueOffset, message.Queue.Topic == ScriptedCluster.Topic));

    /// <summary>Each contradiction between what was told, what brokers store, and what was handled.</summary>
    /// <param name="stored">Bodies by place.</param>
    /// <param name="passedOver">Places that a broker told a consumer to pass over.</param>
    /// <param name="inOrder">Queues are handled in order.</param>
    /// <param name="once">Nothing happened for which a message may be handled twice.</param>
    public IEnumerable<string> Judge(
        IReadOnlyDictionary<(string Broker, int Queue, long Offset), string> stored,
        ICollection<(string Broker, int Queue, long Offset)> passedOver,
        bool inOrder,
        bool once)
    {
        var copies = stored.ToLookup(static place => place.Value, static place => place.Key);
        foreach (var (body, sent) in _sent)
        {
            var count = copies[body].Count();
            if (sent.Result is { } result
                && stored.GetValueOrDefault((result.Queue.BrokerName, result.Queue.QueueId, result.QueueOffset)) != body)
            {
                yield return $"{body} is not where its result says, at {result.Queue}:{result.QueueOffset}";
            }
            if (sent.Error is RocketMQException { MayBeStored: false } error && count > 0)
                yield return $"{body} is stored, though its error says that it isn't: {error.Message}";
            if (count > sent.Attempts) yield return $"{body} is stored {count} times after {sent.Attempts} attempts";
        }

        foreach (var key in stored.GroupBy(static place => place.Value.Split('-')[0]))
        {
            if (key.Select(static place => (place.Key.Broker, place.Key.Queue)).Distinct().Count() > 1)
                yield return $"{key.Key} has messages in several queues";
            var numbers = key.OrderBy(static place => place.Key.Offset)
                .Select(static place => int.Parse(place.Value.Split('-')[1], null)).ToList();
            if (!numbers.SequenceEqual(numbers.Order())) yield return $"{key.Key} is stored out of order: {string.Join(' ', numbers)}";
        }

        foreach (var problem in JudgeDeliveries(stored, passedOver, inOrder, once)) yield return problem;
    }

    private IEnumerable<string> JudgeDeliveries(
        IReadOnlyDictionary<(string Broker, int Queue, long Offset), string> stored,
        ICollection<(string Broker, int Queue, long Offset)> passedOver,
        bool inOrder,
        bool once)
    {
        var places = _delivered.Where(static message => message.IsFirstHand)
            .Select(static message => (message.Broker, message.Queue, message.Offset)).ToList();
        var handled = Handled.ToHashSet(StringComparer.Ordinal);
        foreach (var (place, body) in stored)
        {
            if (!handled.Contains(body) && !passedOver.Contains(place)) yield return $"{body} at {place} was never handled";
        }

        foreach (var place in places.Where(place => !stored.ContainsKey(place))) yield return $"{place} was handled and is not stored";
        if (once)
        {
            foreach (var (place, count) in places.CountBy(static place => place).Where(static place => place.Value > 1))
                yield return $"{stored[place]} at {place} was handled {count} times";
        }

        if (!inOrder) yield break;
        foreach (var queue in places.Where(place => !passedOver.Contains(place))
            .Distinct().GroupBy(static place => (place.Broker, place.Queue)))
        {
            var offsets = queue.Select(static place => place.Offset).ToList();
            if (!offsets.SequenceEqual(offsets.Order())) yield return $"{queue.Key} was handled out of order: {string.Join(' ', offsets)}";
        }
    }

    private sealed record Sent(SendResult? Result, Exception? Error, int Attempts);

    /// <param name="Body">As text.</param>
    /// <param name="Broker">Whose queue it came from.</param>
    /// <param name="Offset">The message's place in it.</param>
    /// <param name="IsFirstHand">It came from its topic, not from the group's retry topic.</param>
    private sealed record Delivered(string Body, string Broker, int Queue, long Offset, bool IsFirstHand);
}
