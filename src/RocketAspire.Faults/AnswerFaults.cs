using System.Collections.Concurrent;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Faults;

/// <summary>Lets a broker store the sends to one topic, and keeps its answers back. A sender that dies meanwhile never hears.</summary>
internal sealed class AnswerFaults
{
    private Hold? _hold;

    /// <summary>The broker's ids of the messages that it has stored without an answer; null while no topic is held.</summary>
    public IEnumerable<string>? Unanswered => Volatile.Read(ref _hold)?.Ids;

    /// <summary>Sends the answers that have waited so far.</summary>
    /// <param name="topic">Null ends the fault.</param>
    public void Set(string? topic) => Interlocked.Exchange(ref _hold, topic is null ? null : new(topic))?.End();

    public IRequestProcessor Wrap(IRequestProcessor processor) =>
        processor.Code is RequestCode.SendMessage or RequestCode.SendMessageV2 or RequestCode.SendBatchMessage
            ? new Processor(processor.Code, Holding(processor)) { KeepsBody = processor.KeepsBody }
            : processor;

    private Processor.Method Holding(IRequestProcessor inner) => (connection, request, token) =>
    {
        var hold = Volatile.Read(ref _hold);
        return hold?.Covers(request) == true
            ? hold.DelayAsync(inner.ProcessAsync(connection, request, token), token)
            : inner.ProcessAsync(connection, request, token);
    };

    private sealed class Hold(string topic)
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentQueue<string> Ids { get; } = [];

        public bool Covers(RemotingCommand request) =>
            !request.IsOneway && SendMessageRequestHeader.TryRead(request, out var header, out _) && header.Topic == topic;

        public async ValueTask<RemotingCommand?> DelayAsync(ValueTask<RemotingCommand?> storing, CancellationToken connectionClosed)
        {
            var answer = await storing.ConfigureAwait(false);
            if (answer?.Code != ResponseCode.Success) return answer;
            foreach (var id in answer.ExtFields["msgId"]!.Split(',')) Ids.Enqueue(id);
            await _ended.Task.WaitAsync(connectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return answer;
        }

        public void End() => _ended.SetResult();
    }
}
