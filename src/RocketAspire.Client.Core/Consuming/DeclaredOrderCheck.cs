using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Warns once when a member doesn't consume in order although its group is declared as ordered. The opposite gets no warning, because a
/// broker also reports each automatically created group as unordered.
/// </summary>
/// <remarks>
/// The member never switches by itself: during a deployment, its first queue lock would turn the retries of the old instances into dead
/// letters. RocketMQ 4 stores no order, and a proxy doesn't forward the question.
/// </remarks>
internal sealed class DeclaredOrderCheck(GroupSession session, ILogger logger)
{
    private readonly GroupSettings _settings = new(session.Client, session.Settings.Group);
    private int _isOver;

    private bool IsOver => Volatile.Read(ref _isOver) != 0;

    /// <summary>Returns without waiting. Until a master has answered, each change of the routes causes another attempt.</summary>
    public void Start()
    {
        // Lite topics always arrive in order, and an application that pulls decides on the order itself.
        var isUnordered = session.Settings is { Orderly: false, LiteTopics: null, ConsumeType: not "CONSUME_ACTIVELY" };
        if (!isUnordered || !logger.IsEnabled(LogLevel.Warning)) return;
        session.Client.Routes.Changed += AskSoon;
        AskSoon();
    }

    /// <returns>False: the check has ended before.</returns>
    public bool End()
    {
        session.Client.Routes.Changed -= AskSoon;
        return Interlocked.Exchange(ref _isOver, 1) == 0;
    }

    private void AskSoon() => _ = Task.Run(AskAsync);

    private async Task AskAsync()
    {
        // The question creates a missing group, so it goes only to brokers at which this member's heartbeat does that too.
        var queues = session.Client.Routes.All.SelectMany(static topic => topic.Readable)
            .Where(queue => session.SubscriptionOf(queue.Topic) is not null)
            .DistinctBy(static queue => queue.BrokerName)
            .OrderBy(static queue => queue.BrokerName, StringComparer.Ordinal);
        try
        {
            foreach (var queue in queues.TakeWhile(_ => !IsOver))
            {
                if (await _settings.OfAsync(queue).ConfigureAwait(false) is not { } group) continue;
                var isFirstAnswer = End();
                if (isFirstAnswer && group.ConsumeMessageOrderly) Log.DeclaredOrderIgnored(logger, session.Settings.Group);
            }
        }
        catch (Exception e)
        {
            // The client may have been disposed, or the application's credentials provider has failed.
            Log.DeclaredOrderUnknown(logger, session.Settings.Group, e);
        }
    }
}
