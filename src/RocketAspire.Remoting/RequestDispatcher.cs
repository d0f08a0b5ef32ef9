using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>
/// The table of processors. A code without a processor is answered with REQUEST_CODE_NOT_SUPPORTED, an exception with SYSTEM_ERROR.
/// </summary>
internal sealed class RequestDispatcher
{
    private readonly Dictionary<int, IRequestProcessor> _table = [];
    private readonly IRequestGuard? _guard;
    private readonly ILogger _logger;

    /// <param name="guard">Refuses requests; null: all are allowed.</param>
    /// <exception cref="ArgumentException">Two processors claim one code.</exception>
    public RequestDispatcher(IEnumerable<IRequestProcessor> table, ILogger logger, IRequestGuard? guard = null)
    {
        _guard = guard;
        _logger = logger;
        foreach (var processor in table)
        {
            if (!_table.TryAdd(processor.Code, processor))
            {
                throw new ArgumentException(
                    $"request code {processor.Code} is served by both {_table[processor.Code].GetType().Name} and "
                        + $"{processor.GetType().Name}",
                    nameof(table)
                );
            }
        }
    }

    /// <summary>Creates the response to a code without a processor; null: the usual REQUEST_CODE_NOT_SUPPORTED.</summary>
    public Func<RemotingCommand, RemotingCommand>? Unsupported { get; init; }

    internal bool KeepsBody(int code) => !_table.TryGetValue(code, out var processor) || processor.KeepsBody;

    private async ValueTask<RemotingCommand?> MeasureAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        request.ReceivedAt = Stopwatch.GetTimestamp();
        RemotingCommand? answer;
        try
        {
            answer = await BeginAsync(connection, request, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            answer = Explain(connection, request, e);
        }
        // One that is held is measured when its answer goes out.
        if (answer is not null || request.IsOneway) RemotingTelemetry.Record(connection, request, answer, isLongPolling: false);
        return answer;
    }

    /// <summary>The caller hands what fails later to <see cref="Explain"/>.</summary>
    internal ValueTask<RemotingCommand?> StartAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    ) =>
        RemotingTelemetry.IsEnabled
            ? MeasureAsync(connection, request, cancellationToken)
            : BeginAsync(connection, request, cancellationToken);

    /// <summary>What is answered when a processor has failed; null when the connection is closed.</summary>
    internal RemotingCommand? Explain(RemotingConnection connection, RemotingCommand request, Exception exception) =>
        exception is OperationCanceledException && !connection.IsOpen ? null : Failed(connection, request, exception);

    private ValueTask<RemotingCommand?> BeginAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (_guard?.Refuse(connection, request) is { } refusal)
            {
                RemotingLog.Refused(_logger, request.Code, connection.RemoteAddress, refusal.Remark);
                return new(request.CreateResponse(refusal.Code, refusal.Remark));
            }

            if (_table.TryGetValue(request.Code, out var processor)) return processor.ProcessAsync(connection, request, cancellationToken);
        }
        catch (Exception e)
        {
            return new(Failed(connection, request, e));
        }

        return new(
            Unsupported?.Invoke(request)
                ?? request.CreateResponse(ResponseCode.RequestCodeNotSupported, $" request type {request.Code} not supported")
        );
    }

    private RemotingCommand Failed(RemotingConnection connection, RemotingCommand request, Exception exception)
    {
        var reason = $"{exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ")}";
        RemotingLog.ProcessorFailed(_logger, request.Code, connection.RemoteAddress, reason, exception);
        return request.CreateResponse(ResponseCode.SystemError, reason);
    }
}
