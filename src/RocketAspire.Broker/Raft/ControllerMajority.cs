using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Raft;

/// <summary>Asks whether a majority of the controllers is alive, which Apache's controllers need to appoint a master.</summary>
/// <remarks>
/// With <c>behaveLike</c>, the driver holds back each granted pre-vote and each request to take over until this majority has answered, and
/// drops it after 2 s. A periodic check would miss controllers that failed just before the master. The last master may resume without
/// controllers, unless it was restarted.
/// </remarks>
internal sealed class ControllerMajority(IReadOnlyList<string> controllers, RemotingClient client, TimeProvider time)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Task<bool>? _round;
    private volatile Failure? _failure;

    /// <summary>Why a recent round found no majority, as a message for users; otherwise null.</summary>
    public string? Problem => _failure is { } failure && time.GetElapsedTime(failure.At) < 2 * AnswerTimeout ? failure.Reason : null;

    /// <summary>Joins the running round of questions, or starts one. It reuses no result, because controllers die at any time.</summary>
    public Task<bool> AnswersAsync()
    {
        lock (_gate)
        {
            if (_round is not { IsCompleted: false }) _round = Task.Run(AskAllAsync);
            return _round;
        }
    }

    private async Task<bool> AskAllAsync()
    {
        var silent = controllers.ToList();
        await foreach (var question in Task.WhenEach(controllers.Select(AskAsync)).ConfigureAwait(false))
        {
            if (await question.ConfigureAwait(false) is { } answered) silent.Remove(answered);
            if (2 * silent.Count >= controllers.Count) continue;
            _failure = null;
            return true;
        }

        var reason = $"with behaveLike, an election needs a majority of the controllers; not heard: {string.Join(", ", silent)}";
        _failure = new Failure(reason, time.GetTimestamp());
        return false;
    }

    /// <returns>The address, or null when that controller doesn't answer.</returns>
    private async Task<string?> AskAsync(string address)
    {
        try
        {
            var question = RemotingCommand.CreateRequest(RequestCode.GetControllerConfig);
            await client.InvokeAsync(address, question, AnswerTimeout, CancellationToken.None).ConfigureAwait(false);
            return address;
        }
        catch (Exception e)
            when (e is RemotingConnectException or RemotingSendException or RemotingTimeoutException or ObjectDisposedException)
        {
            return null;
        }
    }

    private sealed record Failure(string Reason, long At);
}
