using System.Diagnostics;
using Google.Protobuf;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy;

/// <summary>
/// Decides which calls appear in traces. ASP.NET Core starts a span for each call, and clients make far more calls for housekeeping than
/// for messages. It also takes a refusal for a success, because the status travels inside the answer.
/// </summary>
internal sealed class CallTraces(ProxyOptions options)
{
    /// <summary>Marks the current span as failed, or removes it from the export when the call concerned no message.</summary>
    /// <param name="request">Null for a telemetry stream.</param>
    /// <param name="answer">Its answer, or its status.</param>
    public void End(CallContext call, IMessage? request, IMessage answer)
    {
        if (Activity.Current is not { Recorded: true } span) return;
        var status = Statuses.In(answer);
        // Each consumer that stops abandons a long poll.
        var isEmpty = request is ReceiveMessageRequest && status?.Code != Code.Ok
            && (status?.Code == Code.MessageNotFound || call.Gone.IsCancellationRequested);
        if (status is { Code: not Code.Ok } && !isEmpty)
            span.SetStatus(ActivityStatusCode.Error, $"{Statuses.NameOf(status.Code)}: {status.Message}");
        else if (!options.TracesHousekeeping && (isEmpty || !ConcernsMessages(request)))
            span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
    }

    private static bool ConcernsMessages(IMessage? request) =>
        request is SendMessageRequest or ReceiveMessageRequest or AckMessageRequest or ChangeInvisibleDurationRequest
            or ForwardMessageToDeadLetterQueueRequest or EndTransactionRequest or RecallMessageRequest;
}
