using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>
/// The retry topic is popped in order, so a retry in hand holds back all later ones. This class moves the lease of a slow retry to the
/// message's original in its own topic, where it holds back nothing. After a crash the broker delivers the original again.
/// </summary>
/// <remarks>
/// <para>
/// It finds the original by its id and changes its invisible time. Brokers write that checkpoint without looking for an earlier one, and
/// need only <c>Sub</c> on topic and group for it. Retrying by the invisible time alone would need the right on <c>GROUP+TOPIC</c>, ignore
/// the broker's delay levels and limit, and hide waiting retries from members with queues.
/// </para>
/// <para>
/// The original must be at the same broker and at most a day old, and the broker's index must be on. Otherwise the retry blocks its queue
/// until it ends. After a crash, or when a receiver lets the invisible time expire, the count of retries begins again at 1.
/// </para>
/// </remarks>
internal sealed class SlowRetries(PopSession session, ILogger logger)
{
    // A retry that ends within this time costs no further request.
    private static readonly TimeSpan MoveDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(1);

    // The broker must keep the original for as long as it stands in for the retry. By default it keeps messages for two or three days.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    public void Watch(PopLease lease) => _ = WatchAsync(lease);

    private async Task WatchAsync(PopLease lease)
    {
        for (var delay = MoveDelay; ; delay *= 2)
        {
            await Task.Delay(delay, session.Client.Time).ConfigureAwait(false);
            if (lease.IsSettled || lease.IsExpired || lease.Message.Finished || lease.Source.IsRetired) return;
            try
            {
                await MoveAsync(lease).ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (PopLease.IsFailure(e) || e is InvalidDataException)
            {
                if (Failures.IsCluster(e)) Log.RetriesWait(logger, lease.Message, e.Message);
                if (!Failures.IsTransient(e) || lease.IsMoved) return;
                delay += FailureDelay;
            }
        }
    }

    private async Task MoveAsync(PopLease lease)
    {
        // Only a pop of its topic would bring the original again.
        var isSubscribed = !PopTopics.IsRetry(lease.Message.WireTopic) && session.SubscriptionOf(lease.Message.WireTopic) is { } wanted
            && session.Settings.Fetch.Selects(wanted, lease.Message);
        if (!isSubscribed || await FindOriginalAsync(lease).ConfigureAwait(false) is not { } original)
        {
            Log.RetriesWait(logger, lease.Message, "the broker finds no subscribed original of it from the last day");
            return;
        }

        session.Renewals.Note(lease);
        await lease.MoveToAsync(original).ConfigureAwait(false);
    }

    private async Task<MessageRecord?> FindOriginalAsync(PopLease lease)
    {
        var (retry, broker) = (lease.Message, lease.Source.BrokerName);
        var address = session.Client.Routes.MasterOf(broker) ?? throw new RocketMQBrokerNotFoundException(broker);
        var query = new QueryMessageRequestHeader
        {
            Topic = retry.WireTopic,
            Key = retry.MessageId,
            IsUniqueKey = true,
            MaxNum = PopSource.MaxMessages,
            BeginTimestamp = lease.PopTime - (long)MaxAge.TotalMilliseconds,
            EndTimestamp = long.MaxValue,
        };
        var answer = await session.Client.Connection
            .AskAsync(address, session.Request(RequestCode.QueryMessage, query.ToExtFields()), CancellationToken.None)
            .ConfigureAwait(false);
        if (answer.Code == ResponseCode.QueryNotFound) return null;
        answer.Demand(address, RequestCode.QueryMessage);
        return MessageRecordCodec.DecodeAll(answer.Body).Find(record => record.Topic == query.Topic && IsSame(new(record, broker), retry));
    }

    /// <summary>The index compares hashes, and messages that an application sent with one id may differ.</summary>
    private static bool IsSame(RocketMQReceivedMessage found, RocketMQReceivedMessage retry) =>
        found.MessageId == retry.MessageId && found.Tag == retry.Tag && found.Keys.SequenceEqual(retry.Keys)
        && found.UserProperties.All(pair => retry.Property(pair.Key) == pair.Value)
        && (found.Record.Body.Span.SequenceEqual(retry.Record.Body.Span)
            || found.Body.Span.SequenceEqual(RocketMQReceivedMessage.UnpackBody(retry.Record).Span));
}
