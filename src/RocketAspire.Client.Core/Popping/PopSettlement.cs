using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>Retries a receiver's messages, and moves them to the dead letters: on request, or when their retries are used up.</summary>
/// <remarks>
/// Without <c>Get</c> on the group, it leaves the limit of retries to the broker, and gives ordered and unsettled messages 16. After 300
/// passes to other members, a retry becomes a dead letter.
/// </remarks>
internal sealed class PopSettlement(PopSession session, int? maxReconsumeTimes, ILogger logger)
{
    // These passes take about as long as the default retries of a handler: four and a half hours.
    private const int MaxPasses = 300;
    private const int LongestPassSeconds = 60;

    private readonly SendBack _sendBack = new(session.Client, maxReconsumeTimes, session.Settings.Group, logger);
    private readonly List<PopLease> _interrupted = [];
    private int _hasWarned;

    private RetryLimit Limit => _sendBack.Limit;

    public Task DeadLetterAsync(PopLease lease, string? reason) => lease.AcknowledgeAsync(async () =>
    {
        // The dead letter of an earlier call exists already when only its acknowledgement has failed.
        if (lease.HasDeadLetter) return;
        if (await Limit.DiscardsAsync(lease.Message.Queue).ConfigureAwait(false) is true)
        {
            throw new RocketMQNotSupportedException(
                $"group {session.Settings.Group} has no retry queues, so broker {lease.Source.BrokerName} would discard its dead letters",
                "set the group's retryQueueNums to 1, or complete the message");
        }

        lease.HasDeadLetter = await _sendBack.TryAsync(lease.Message, 0, deadLetter: true, reason).ConfigureAwait(false);
        if (lease.HasDeadLetter) return;
        throw new RocketMQResponseException(
            lease.Source.BrokerName, RequestCode.ConsumerSendMsgBack, ResponseCode.ServiceNotAvailable,
            $"no broker has stored message {lease.Message.MessageId} as a dead letter; the client's log has their answers");
    });

    /// <summary>
    /// Brokers count a delivery for all messages of a run, although only the first may have failed. So a run always comes again, and
    /// <see cref="AdmitAsync"/> then gives up only its first message.
    /// </summary>
    public async Task RetryAsync(PopLease lease, TimeSpan after)
    {
        var limit = lease.Run is { Count: > 1 } ? null : await Limit.OfAsync(lease.Message.Queue).ConfigureAwait(false);
        // The broker applies the group's limit to a copy.
        if (await IsLimitHiddenAsync(lease).ConfigureAwait(false) && !lease.IsInOrder)
            await lease.AcknowledgeAsync(() => RequeueAsync(lease, after, null)).ConfigureAwait(false);
        else if (lease.Message.ReconsumeTimes >= limit)
            await GiveUpAsync(lease, limit.Value).ConfigureAwait(false);
        else if (BlocksOthers(lease))
            await lease.AcknowledgeAsync(() => RequeueAsync(lease, after, int.MaxValue)).ConfigureAwait(false);
        else
            await lease.RetryAsync(after).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns a message that the application hasn't seen. Apache 5.3 counts that as an attempt, so the message returns as a copy with the
    /// same count, unless that would break an order.
    /// </summary>
    public async Task GiveBackAsync(PopLease lease)
    {
        var count = lease.Message.ReconsumeTimes;
        var isCopied = !lease.IsInOrder && !lease.IsExpired && await _sendBack.TryCopyAsync(lease.Message, count).ConfigureAwait(false);
        await (isCopied ? lease.AcknowledgeAsync() : lease.GiveBackAsync()).ConfigureAwait(false);
    }

    /// <summary>The application's loop was cancelled during this message. Another task may still settle it.</summary>
    public void NoteInterrupted(PopLease lease)
    {
        lock (_interrupted)
        {
            _interrupted.RemoveAll(static earlier => earlier.IsSettled || earlier.IsExpired);
            _interrupted.Add(lease);
        }
    }

    /// <summary>Left to its invisible time, a message that only the application's stop has interrupted would use up a retry.</summary>
    public void GiveBackInterrupted()
    {
        lock (_interrupted)
        {
            foreach (var lease in _interrupted.Where(static one => one is { IsSettled: false, IsExpired: false, IsBusy: false }))
                session.Returns.Settle(lease, () => GiveBackAsync(lease));
        }
    }

    /// <summary>
    /// False: the message is for another member, or it has come too often, because receivers left it unsettled, and is now a dead letter.
    /// </summary>
    public async ValueTask<bool> AdmitAsync(PopLease lease)
    {
        if (session.Lite is { } lite && await lite.IsForeignAsync(lease.Message).ConfigureAwait(false))
        {
            session.Returns.GiveBack(lease);
            return false;
        }

        if (!IsSubscribed(lease))
        {
            session.Returns.Settle(lease, () => PassOnAsync(lease));
            return false;
        }

        if (lease.Message.ReconsumeTimes == 0 || lease.FollowsAnother) return true;
        // The only earlier delivery may have gone to a member that had left the Lite topic, so that no application has seen the message.
        if (lease.Message.ReconsumeTimes == 1 && lease.Source.CountsLiteGiveBacks) return true;
        try
        {
            var isCheckedByBroker = await IsLimitHiddenAsync(lease).ConfigureAwait(false)
                && BlocksOthers(lease) && lease.Message.ReconsumeTimes == lease.Message.Record.ReconsumeTimes;
            var limit = isCheckedByBroker ? null : await Limit.OfAsync(lease.Message.Queue).ConfigureAwait(false);
            if (limit is null || lease.Message.ReconsumeTimes <= limit) return true;
            await GiveUpAsync(lease, limit.Value).ConfigureAwait(false);
            return false;
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            // Unseen, the message would block an ordered queue.
            return !lease.HasDeadLetter;
        }
    }

    /// <summary>
    /// All members share the group's retry topic, whatever they subscribe to. A message that an operator has sent there names no other
    /// topic, and the retry of a dead letter may name the topic that its producer sent it to.
    /// </summary>
    private bool IsSubscribed(PopLease lease)
    {
        var (message, retries) = (lease.Message, lease.Source.Topic);
        if (!PopTopics.IsRetry(retries) || PopTopics.IsRetry(message.WireTopic)) return true;
        return session.Subscriptions.Any(one => (one.Topic == message.WireTopic || (one.Topic != retries && one.Topic.StartsWith('%')))
            && session.Settings.Fetch.Selects(one, message));
    }

    /// <summary>Leaves a retry to the member that subscribes to it, without using up its retries. The delay grows with each pass.</summary>
    private async Task PassOnAsync(PopLease lease)
    {
        var message = lease.Message;
        var passes = int.TryParse(message.Property(SystemProperties.Passes), CultureInfo.InvariantCulture, out var known) ? known : 0;
        if (passes >= MaxPasses)
        {
            Log.NoSubscriber(logger, message, session.Settings.Group);
            var reason = $"no receiver of the group has taken the topic {message.Topic} and the tag {message.Tag ?? "(none)"}";
            await DeadLetterAsync(lease, reason).ConfigureAwait(false);
            return;
        }

        if (passes == 0) Log.PassedOn(logger, session.Settings.Group, message, message.Topic);
        var delay = TimeSpan.FromSeconds(Math.Clamp(passes, 0, LongestPassSeconds));
        var isCopied = await _sendBack.TryCopyAsync(message, message.ReconsumeTimes, delay, passes: passes + 1).ConfigureAwait(false);
        lease.PutOff(TimeSpan.FromSeconds(1));
        await (isCopied ? lease.AcknowledgeAsync() : lease.GiveBackAsync()).ConfigureAwait(false);
    }

    /// <summary>Left in the retry topic, a waiting message would hold back the others, and bring completed ones again.</summary>
    private bool BlocksOthers(PopLease lease) => lease.Source.IsOfRetries && !lease.IsInOrder;

    private async ValueTask<bool> IsLimitHiddenAsync(PopLease lease)
    {
        if (!await Limit.IsHiddenAsync(lease.Message.Queue).ConfigureAwait(false)) return false;
        if (Interlocked.Exchange(ref _hasWarned, 1) == 0) Log.LimitHidden(logger, session.Settings.Group, RetryLimit.Default);
        return true;
    }

    private async ValueTask RequeueAsync(PopLease lease, TimeSpan delay, int? limit)
    {
        if (await _sendBack.TryCopyAsync(lease.Message, lease.Message.ReconsumeTimes + 1, delay, limit).ConfigureAwait(false)) return;
        if (await _sendBack.TryByLevelAsync(lease.Message, delay).ConfigureAwait(false)) return;
        throw new RocketMQResponseException(
            lease.Source.BrokerName, RequestCode.SendMessage, ResponseCode.ServiceNotAvailable,
            $"the broker has not stored the retry of message {lease.Message.MessageId}, which comes again after its invisible time");
    }

    private async Task GiveUpAsync(PopLease lease, int retries)
    {
        await DeadLetterAsync(lease, $"the message has used up its {retries} retries").ConfigureAwait(false);
        Log.RetriesUsedUp(logger, lease.Message, retries);
    }
}
