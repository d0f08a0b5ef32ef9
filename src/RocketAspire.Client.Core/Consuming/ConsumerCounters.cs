using System.Collections.Concurrent;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client.Consuming;

/// <summary>Counts pulls and handler calls by topic since the start, for the consumer's running info.</summary>
internal sealed class ConsumerCounters(TimeProvider time)
{
    /// <summary>The rates of successes and failures cover the last one or two of these.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, Topic> _topics = new(StringComparer.Ordinal);
    private readonly long _started = time.GetTimestamp();

    public void Pulled(string topic, int messages, TimeSpan took)
    {
        var counters = Of(topic);
        Interlocked.Add(ref counters.Messages, messages);
        Interlocked.Increment(ref counters.Pulls);
        Interlocked.Add(ref counters.PullTicks, took.Ticks);
    }

    public void Consumed(string topic, int messages, bool ok, TimeSpan took)
    {
        var counters = Of(topic);
        StartOfRates(counters);
        if (ok) Interlocked.Add(ref counters.Ok, messages);
        else Interlocked.Add(ref counters.Failed, messages);
        Interlocked.Add(ref counters.ConsumeTicks, took.Ticks);
    }

    /// <summary>
    /// Successes and failures are those of the last minutes, as in Apache's client, so that an old outage hides no new one.
    /// </summary>
    public IReadOnlyDictionary<string, ConsumeStatus> Read() => _topics.ToDictionary(static pair => pair.Key, pair =>
    {
        var (counters, start) = (pair.Value, StartOfRates(pair.Value));
        return new ConsumeStatus(
            PullRT: Mean(counters.PullTicks, counters.Pulls),
            PullTPS: counters.Messages / SecondsSince(_started),
            ConsumeRT: Mean(counters.ConsumeTicks, counters.Ok + counters.Failed),
            ConsumeOKTPS: (counters.Ok - start.Ok) / SecondsSince(start.At),
            ConsumeFailedTPS: (counters.Failed - start.Failed) / SecondsSince(start.At),
            ConsumeFailedMsgs: counters.Failed);
    }, StringComparer.Ordinal);

    private double SecondsSince(long timestamp) => Math.Max(1, time.GetElapsedTime(timestamp).TotalSeconds);

    private Reading StartOfRates(Topic counters)
    {
        var (older, newer) = counters.Readings;
        var age = time.GetElapsedTime(newer.At);
        if (age < Window) return older;
        var now = new Reading(time.GetTimestamp(), counters.Ok, counters.Failed);
        return (counters.Readings = new(age < 2 * Window ? newer : now, now)).Older;
    }

    private static double Mean(long ticks, long count) => count == 0 ? 0 : TimeSpan.FromTicks(ticks / count).TotalMilliseconds;

    private Topic Of(string topic) => _topics.GetOrAdd(topic, static (_, started) => new Topic(new(started, 0, 0)), _started);

    private sealed record Reading(long At, long Ok, long Failed);

    private sealed record LastReadings(Reading Older, Reading Newer);

    private sealed class Topic(Reading start)
    {
        public volatile LastReadings Readings = new(start, start);
        public long Messages;
        public long Pulls;
        public long PullTicks;
        public long Ok;
        public long Failed;
        public long ConsumeTicks;
    }
}
