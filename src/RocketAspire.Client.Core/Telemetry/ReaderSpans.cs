using System.Diagnostics;

namespace RocketAspire.Client.Telemetry;

/// <summary>Continues the producer's trace for applications that read messages themselves, by a receiver or a pulling consumer.</summary>
internal static class ReaderSpans
{
    public static SpanTags TagsOf(
        string type, ReceiveObservation receive, IReadOnlyList<RocketMQReceivedMessage> messages, string? name = null)
    {
        var tags = new SpanTags(type, messages[0].Topic, receive.Namespace, receive.ClientId, messages.Count, name);
        tags.AddConsumed(messages, receive.Group, MessageModel.Clustering, receive.BrokerAddress);
        return tags;
    }

    /// <summary>Returns the same messages. The body of a loop over them runs in each message's span.</summary>
    /// <param name="beforeNext">Runs in the reader's execution context each time that it asks for a message.</param>
    public static IAsyncEnumerable<RocketMQReceivedMessage> Around(
        IAsyncEnumerable<RocketMQReceivedMessage> messages, Action? beforeNext = null) => new Sequence(messages, beforeNext);

    public static ProcessSpan? Process(RocketMQReceivedMessage message)
    {
        if (message.Receive is null) return null;
        var span = Start("process", "process", ActivityKind.Consumer, message, TelemetryObserver.ContextOf(message));
        return new(span, MessageBaggage.Enter(message, span));
    }

    /// <summary>Awaits a receiver's request in a span. <paramref name="call"/> names the method that the application called.</summary>
    public static async Task SettleAsync(RocketMQReceivedMessage message, string call, Task request)
    {
        var name = call switch
        {
            nameof(RocketMQReceiver.CompleteAsync) => "complete",
            nameof(RocketMQReceiver.RetryAfterAsync) => "retry",
            nameof(RocketMQReceiver.DeadLetterAsync) => "dead_letter",
            _ => "renew",
        };
        var sent = message.Receive is null ? default : TelemetryObserver.ContextOf(message);
        using var span = Start("settle", name, ActivityKind.Client, message, Activity.Current?.TraceId == sent.TraceId ? default : sent);
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (Exception e) when (span is not null)
        {
            TelemetryObserver.End(span, TelemetryObserver.ErrorType(e), e.Message);
            throw;
        }
    }

    private static Activity? Start(string type, string name, ActivityKind kind, RocketMQReceivedMessage message, ActivityContext parent) =>
        message.Receive is { } receive
            ? ClientTelemetry.Source.StartActivity(
                $"{name} {message.Topic}", kind, parent, TagsOf(type, receive, [message], name), TelemetryObserver.LinksTo([parent]))
            : null;

    private sealed class Sequence(IAsyncEnumerable<RocketMQReceivedMessage> messages, Action? beforeNext)
        : IAsyncEnumerable<RocketMQReceivedMessage>
    {
        public IAsyncEnumerator<RocketMQReceivedMessage> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
            new Enumerator(messages.GetAsyncEnumerator(cancellationToken), beforeNext);
    }

    /// <summary>No member is async, because an async method can't change its caller's current span.</summary>
    private sealed class Enumerator(IAsyncEnumerator<RocketMQReceivedMessage> messages, Action? beforeNext)
        : IAsyncEnumerator<RocketMQReceivedMessage>
    {
        private ProcessSpan? _span;

        public RocketMQReceivedMessage Current
        {
            get
            {
                if (messages.Current is { } message) _span ??= Process(message);
                return messages.Current;
            }
        }

        public ValueTask<bool> MoveNextAsync()
        {
            EndSpan();
            beforeNext?.Invoke();
            return messages.MoveNextAsync();
        }

        public ValueTask DisposeAsync()
        {
            EndSpan();
            return messages.DisposeAsync();
        }

        private void EndSpan()
        {
            _span?.Dispose();
            _span = null;
        }
    }
}
