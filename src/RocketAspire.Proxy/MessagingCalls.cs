using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.Calls;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.V2;
using Status = RocketAspire.Proxy.V2.Status;

namespace RocketAspire.Proxy;

internal sealed record GrpcCalls(
    RouteCalls Routes,
    SendMessageCall SendMessage,
    ReceiveMessageCall ReceiveMessage,
    ReceiptCalls Receipts,
    EndTransactionCall EndTransaction,
    RecallMessageCall RecallMessage,
    PresenceCalls Clients,
    TelemetryCall Telemetry,
    SyncLiteSubscriptionCall SyncLiteSubscription
);

/// <summary>
/// The service <c>apache.rocketmq.v2.MessagingService</c>. Each failure is a status in the answer; what Apache's proxy doesn't
/// implement either is UNIMPLEMENTED.
/// </summary>
internal sealed class MessagingCalls(
    GrpcCalls calls, AccessGate gate, ProxyMetrics metrics, CallTraces traces, ILogger logger, CancellationToken stopping)
    : MessagingService.MessagingServiceBase
{
    public override Task<QueryRouteResponse> QueryRoute(QueryRouteRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.Routes.QueryRouteAsync);

    public override Task<QueryAssignmentResponse> QueryAssignment(QueryAssignmentRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.Routes.QueryAssignmentAsync);

    public override Task<SendMessageResponse> SendMessage(SendMessageRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.SendMessage.AnswerAsync);

    public override Task<AckMessageResponse> AckMessage(AckMessageRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.Receipts.AcknowledgeAsync);

    public override Task<ChangeInvisibleDurationResponse> ChangeInvisibleDuration(
        ChangeInvisibleDurationRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.Receipts.ChangeAsync);

    public override Task<ForwardMessageToDeadLetterQueueResponse> ForwardMessageToDeadLetterQueue(
        ForwardMessageToDeadLetterQueueRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.Receipts.GiveUpAsync);

    public override Task<EndTransactionResponse> EndTransaction(EndTransactionRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.EndTransaction.AnswerAsync);

    public override Task<RecallMessageResponse> RecallMessage(RecallMessageRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.RecallMessage.AnswerAsync);

    public override Task<HeartbeatResponse> Heartbeat(HeartbeatRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, (call, heartbeat) => Task.FromResult(calls.Clients.Heartbeat(call, heartbeat)));

    public override Task<NotifyClientTerminationResponse> NotifyClientTermination(
        NotifyClientTerminationRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.Clients.TerminateAsync);

    public override Task<SyncLiteSubscriptionResponse> SyncLiteSubscription(
        SyncLiteSubscriptionRequest request, ServerCallContext context) =>
        AnswerAsync(context, request, calls.SyncLiteSubscription.AnswerAsync);

    public override async Task ReceiveMessage(
        ReceiveMessageRequest request,
        IServerStreamWriter<ReceiveMessageResponse> responseStream,
        ServerCallContext context
    )
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, stopping);
        var call = new CallContext(context, stopping, ended.Token);
        var began = metrics.Begin();
        Status? wrong = null;
        try
        {
            wrong = await RefuseAsync(call, request).ConfigureAwait(false);
            if (wrong is null)
            {
                var sent = await calls.ReceiveMessage.AnswerAsync(call, request, responseStream).ConfigureAwait(false);
                metrics.End(began, nameof(ReceiveMessage), sent, isLongPolling: true);
                traces.End(call, request, sent);
            }
        }
        catch (OperationCanceledException) when (call.IsLeftByProxy)
        {
            throw Stops();
        }
        catch (Exception e)
        {
            wrong = Failed(context, call, e);
        }

        if (wrong is null) return;
        metrics.End(began, nameof(ReceiveMessage), wrong);
        traces.End(call, request, wrong);
        if (!call.Gone.IsCancellationRequested)
            await responseStream.WriteAsync(new() { Status = wrong }, call.Gone).ConfigureAwait(false);
    }

    public override async Task Telemetry(
        IAsyncStreamReader<TelemetryCommand> requestStream,
        IServerStreamWriter<TelemetryCommand> responseStream,
        ServerCallContext context
    )
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, stopping);
        var call = new CallContext(context, stopping, ended.Token);
        try
        {
            traces.End(call, null, await calls.Telemetry.RunAsync(call, requestStream, responseStream).ConfigureAwait(false));
        }
        catch (RpcException e)
        {
            Activity.Current?.SetStatus(ActivityStatusCode.Error, e.Status.Detail);
            throw;
        }
    }

    private async Task<T> AnswerAsync<TRequest, T>(ServerCallContext context, TRequest request, Func<CallContext, TRequest, Task<T>> answer)
        where TRequest : IMessage
        where T : class, IMessage, new()
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, stopping);
        var call = new CallContext(context, stopping, ended.Token);
        var began = metrics.Begin();
        T response;
        try
        {
            response = await RefuseAsync(call, request).ConfigureAwait(false) is { } wrong
                ? Statuses.Answer<T>(wrong)
                : await answer(call, request).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (call.IsLeftByProxy)
        {
            throw Stops();
        }
        catch (Exception e)
        {
            response = Statuses.Answer<T>(Failed(context, call, e));
        }

        if (began != 0) metrics.End(began, context.Method[(context.Method.LastIndexOf('/') + 1)..], response);
        traces.End(call, request, response);
        return response;
    }

    /// <summary>Checks the account first and the client id second, in Apache's order.</summary>
    private async ValueTask<Status?> RefuseAsync(CallContext call, IMessage request) =>
        await gate.RefuseAsync(call, request).ConfigureAwait(false)
        ?? (string.IsNullOrWhiteSpace(call.ClientId) ? Statuses.Of(Code.ClientIdRequired, "client id cannot be empty") : null);

    private static bool IsExpected(Exception e, CallContext call) =>
        ClusterFailure.Matches(e) || e is RemotingFrameException || (e is OperationCanceledException && call.Ended.IsCancellationRequested);

    /// <summary>The error that makes gRPC clients try another proxy, or this one after its restart.</summary>
    private static RpcException Stops() => new(new Grpc.Core.Status(StatusCode.Unavailable, "the proxy stops"));

    private Status Failed(ServerCallContext context, CallContext call, Exception e)
    {
        if (IsExpected(e, call)) return Statuses.Of(e);
        Log.CallFailed(logger, context.Method, e.Message.ReplaceLineEndings(" "), e);
        return Statuses.Of(Code.InternalServerError, $"{e.GetType().Name}: {e.Message.ReplaceLineEndings(" ")}");
    }
}
