using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>
/// The reading side of a connection: takes frames, hands answers to the calls that wait for them and starts processors. What a read
/// brought is answered with few flushes. Reading pauses while the peer doesn't take its answers or too much is in work.
/// </summary>
internal sealed class FramePump(
    RemotingConnection connection,
    Stream stream,
    OutputQueue output,
    CallTable calls,
    RequestDispatcher dispatcher,
    RemotingOptions options,
    ILogger logger)
{
    /// <summary>Answers of one batch are sent when they reach this size, or at the batch's end.</summary>
    private const int FlushBytes = 64 * 1024;

    /// <summary>The most requests that are combined. The peer reads their answers while this side serves the next ones.</summary>
    private const int MaxCombined = 32;

    private readonly InFlightGate _inFlight = new(options.MaxInFlightRequests, options.MaxInFlightBytes);

    private readonly ReceiveBuffer _input = new(stream);

    // The combined work of requests with the same code that arrived at once. Only the thread that reads the frames uses it.
    private IGatheredWork? _combined;
    private int _combinedCode;
    private int _combinedCount;
    private int _takingThread;

    /// <summary>Before anything was read.</summary>
    public void UseStream(Stream secured) => _input.UseStream(secured);

    public int InFlight => _inFlight.Count;

    /// <inheritdoc cref="RemotingConnection.Gather{T}"/>
    public T? Combine<T>(Func<RemotingConnection, T> begin)
        where T : class, IGatheredWork
    {
        if (Volatile.Read(ref _takingThread) != Environment.CurrentManagedThreadId) return null;
        if (_combined is T open && _combinedCount < MaxCombined)
        {
            _combinedCount++;
            return open;
        }

        if (FinishCombined()) output.FlushBatch();
        // Nothing that could join has arrived: the request is served at once.
        if (_input.Unread.IsEmpty) return null;
        var work = begin(connection);
        (_combined, _combinedCount) = (work, 1);
        return work;
    }

    /// <summary>Ends with the stream, or when the connection closes.</summary>
    public async Task RunAsync()
    {
        try
        {
            var tookAll = true;
            while (connection.IsOpen)
            {
                // What is left of a batch cut short is taken before anything more is read.
                if (tookAll && !await _input.ReceiveAsync().ConfigureAwait(false)) return;
                connection.Heard();
                output.BeginBatch();
                try
                {
                    tookAll = TakeFrames();
                }
                finally
                {
                    EndFrames();
                }

                if (output.IsPaused) await output.WaitUntilResumedAsync().ConfigureAwait(false);
                if (_inFlight.IsFull) await _inFlight.WaitAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            _input.Release();
        }
    }

    /// <summary>Starts all whole frames; false when it stopped before the last one, since too much is in work or unsent.</summary>
    private bool TakeFrames()
    {
        Volatile.Write(ref _takingThread, Environment.CurrentManagedThreadId);
        var startedMs = Environment.TickCount64;
        while (connection.IsOpen)
        {
            if (!TryTake(out var command)) return true;
            if (command is null) continue;
            if (command.IsResponse) calls.Complete(command);
            else Dispatch(command);

            // Slow processors must not hold back the answers of quick ones before them, nor many answers fill the memory.
            var nowMs = Environment.TickCount64;
            if (nowMs != startedMs || output.PendingBytes >= FlushBytes)
            {
                startedMs = nowMs;
                output.FlushBatch();
                if (output.IsPaused) return false;
            }

            if (_inFlight.IsFull) return false;
        }

        return true;
    }

    private void EndFrames()
    {
        try
        {
            FinishCombined();
        }
        finally
        {
            Volatile.Write(ref _takingThread, 0);
            output.EndBatch();
        }
    }

    private bool FinishCombined()
    {
        if (_combined is not { } work) return false;
        _combined = null;
        work.Finish();
        return true;
    }

    /// <summary>False when no whole frame is there. A frame with a bad header is answered here and gives no command.</summary>
    private bool TryTake(out RemotingCommand? command)
    {
        var rest = _input.Unread;
        var before = rest.Length;
        try
        {
            if (!RemotingFrame.TryReadInPlace(ref rest, connection.MaxFrameLength, out command)) return false;
            if (!command.Body.IsEmpty && (command.IsResponse || dispatcher.KeepsBody(command.Code))) command.Body = Copy(command.Body);
            return true;
        }
        catch (RemotingHeaderException e)
        {
            RemotingLog.BadHeader(logger, connection.RemoteAddress, e.Message);
            if (e.CreateResponse() is { } refusal) connection.Write(refusal);
            command = null;
            return true;
        }
        finally
        {
            _input.Consume(before - rest.Length);
        }
    }

    private static byte[] Copy(ReadOnlyMemory<byte> body)
    {
        var own = GC.AllocateUninitializedArray<byte>(body.Length);
        body.CopyTo(own);
        return own;
    }

    private void Dispatch(RemotingCommand request)
    {
        // A peer that ended without reading may leave hundreds of questions behind, whose answers no peer can read.
        if (output.IsClosed && !request.IsOneway) return;
        // What came first takes effect first.
        if (request.Code != _combinedCode) FinishCombined();
        _combinedCode = request.Code;
        var answer = dispatcher.StartAsync(connection, request, connection.ConnectionClosed);
        if (answer.IsCompletedSuccessfully)
        {
            Answer(request, answer.Result);
            return;
        }

        _inFlight.Enter(request.Body.Length);
        _ = AnswerLaterAsync(request, answer);
    }

    private async Task AnswerLaterAsync(RemotingCommand request, ValueTask<RemotingCommand?> pending)
    {
        RemotingCommand? answer;
        try
        {
            answer = await pending.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            answer = dispatcher.Explain(connection, request, e);
        }

        try
        {
            Answer(request, answer);
        }
        catch (Exception e)
        {
            connection.Close("writing failed: " + e.Message, e.Message);
        }
        finally
        {
            _inFlight.Leave(request.Body.Length);
        }
    }

    private void Answer(RemotingCommand request, RemotingCommand? response)
    {
        if (response is null || request.IsOneway) return;
        response.Opaque = request.Opaque;
        connection.Respond(response);
    }
}
