using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Moving;

/// <summary>Stores a stream of messages in rounds, and knows after which message a later command continues.</summary>
/// <remarks>
/// One round is on its way while the next one is read, so two rounds are in memory. A round has up to 1,024 messages, as one sequence of
/// batches for each queue: batches give the throughput, and one request at a time for each queue keeps the order. Ctrl+C lets the round
/// finish, and one that fails may be partly stored. Compressed messages, and those with a priority or a Lite topic, are sent one by one.
/// </remarks>
/// <param name="position">Returns the options by which a later command continues; null: none.</param>
internal sealed class MessageMove(OperationCall call, TopicWriter writer, Pace pace, Func<string?> position)
{
    private const int RoundMessages = 1024;
    private const int MostNamed = 100;
    private const int RoundBytes = 2 * 1024 * 1024;

    /// <summary>A slow source's messages wait no longer for the rest of their round.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(200);

    private readonly long _roundSize = Math.Clamp(pace.PerSecond / 10 ?? RoundMessages, 1, RoundMessages);
    private List<MovedMessage> _round = [];
    private int _roundBytes;
    private Task _writing = Task.CompletedTask;
    private long _stored;
    private long _leftOut;

    /// <exception cref="ToolException">The move has stopped; the text says how to continue.</exception>
    public async Task<AnswerFacts> RunAsync(IAsyncEnumerable<MovedMessage> messages, Func<long, string> headline)
    {
        try
        {
            await MoveAsync(messages);
        }
        catch (Exception e) when (Pace.Explains(e) && e is not ToolException)
        {
            // Exit code 2 would say that nothing has changed.
            var cause = e is FormatException && writer.Stored > 0 ? new ToolException(ToolExit.Failed, e.Message) : e;
            var twice = writer.Stored - _stored + writer.Uncertain is > 0 and var count ? $", which may store up to {count} messages twice"
                : "";
            var next = position() is not { } options ? "repeat the command"
                : $"continue with {options} --target-queues {writer.QueueCount}";
            throw Pace.Stopped(cause, $"{writer.Stored} messages are stored; {next}{twice}");
        }

        if (writer.Uncertain > 0) call.Note($"{writer.Uncertain} messages were sent again after a lost answer, and may be stored twice");
        return new AnswerFacts(headline(_stored)).With("messages", _stored).With("leftOut", _leftOut)
            .With("seconds", Math.Round(pace.Elapsed.TotalSeconds, 1));
    }

    /// <summary>Makes the checks of a move, and counts the messages that it would store.</summary>
    public async Task<AnswerFacts> CountAsync(IAsyncEnumerable<MovedMessage> messages, Func<long, string> headline)
    {
        var count = await messages.LongCountAsync(IsSound, call.Token).AsTask().WaitAsync(call.Token);
        return new AnswerFacts(headline(count)).With("messages", count).With("leftOut", _leftOut);
    }

    private bool IsSound(MovedMessage message)
    {
        var problem = writer.WhyNot(message);
        if (problem is not null) LeaveOut(message, problem);
        return problem is null;
    }

    /// <summary>A message that no broker takes is left out, because stopping at it would block all later ones.</summary>
    private void LeaveOut(MovedMessage message, string problem)
    {
        if (Interlocked.Increment(ref _leftOut) <= MostNamed) call.Note($"{message.Name} is left out: {problem}");
        call.Session.ExitCode = ToolExit.Failed;
    }

    private async Task MoveAsync(IAsyncEnumerable<MovedMessage> messages)
    {
        // A read from standard input can't be cancelled, so the enumerator may never be ready for its disposal.
        var source = messages.GetAsyncEnumerator(call.Token);
        try
        {
            while (await NextAsync(source))
            {
                _round.Add(source.Current);
                _roundBytes += source.Current.Body.Length;
                if (_round.Count >= _roundSize || _roundBytes >= RoundBytes) await SendRoundAsync();
            }

            await SendRoundAsync();
        }
        catch (FormatException) when (!_writing.IsFaulted)
        {
            // The messages before a wrong one are stored, so that the user can mend it and continue exactly there.
            await SendRoundAsync();
            throw;
        }
        finally
        {
            await _writing;
        }
    }

    private async ValueTask<bool> NextAsync(IAsyncEnumerator<MovedMessage> source)
    {
        var next = source.MoveNextAsync();
        if (next.IsCompleted) return await next;
        var waiting = next.AsTask();
        await ((Task)waiting).WaitAsync(Linger, call.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (waiting.IsCompleted) return await waiting;
        await SendRoundAsync();
        await _writing;
        return await waiting.WaitAsync(call.Token);
    }

    private async Task SendRoundAsync()
    {
        await _writing;
        if (_round.Count == 0) return;
        await pace.AdvanceAsync(_round.Count);
        var round = _round;
        (_round, _roundBytes) = ([], 0);
        _writing = Task.Run(async () =>
        {
            await writer.WriteAsync(round.FindAll(IsSound), LeaveOut, call.Token);
            _stored = writer.Stored;
            foreach (var message in round) message.Pass();
        });
    }
}
