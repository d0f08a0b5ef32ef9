namespace RocketAspire.Client.Common;

/// <summary>Keeps one fact about each broker group for a while. Concurrent callers share one question.</summary>
/// <param name="ask">Returns the fact with its lifetime.</param>
internal sealed class BrokerAnswers<T>(TimeProvider time, Func<MessageQueue, Task<(T Fact, TimeSpan Lifetime)>> ask)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (Task<(T Fact, TimeSpan Lifetime)> Answer, long AskedAt)> _known = new(StringComparer.Ordinal);

    public async ValueTask<T> OfAsync(MessageQueue queue) => (await AnswerOf(queue).ConfigureAwait(false)).Fact;

    private Task<(T Fact, TimeSpan Lifetime)> AnswerOf(MessageQueue queue)
    {
        lock (_gate)
        {
            var isCurrent = _known.TryGetValue(queue.BrokerName, out var known) && (!known.Answer.IsCompleted
                || (known.Answer.IsCompletedSuccessfully && time.GetElapsedTime(known.AskedAt) < known.Answer.Result.Lifetime));
            if (!isCurrent) _known[queue.BrokerName] = known = (Task.Run(() => ask(queue)), time.GetTimestamp());
            return known.Answer;
        }
    }
}
