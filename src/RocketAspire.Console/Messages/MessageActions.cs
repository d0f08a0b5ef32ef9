using RocketAspire.Client;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Remoting;

namespace RocketAspire.Console.Messages;

/// <summary>The receivers of a resent message.</summary>
public enum ResendTarget
{
    /// <summary>The original topic: all its groups receive the message.</summary>
    Topic,

    /// <summary>The retry topic of the dead letter's group: only this group receives the message.</summary>
    Group,
}

/// <summary>The result of resending a message.</summary>
public enum ResendOutcome
{
    Sent,

    /// <summary>The message was resent before, or the console is sending it now.</summary>
    WasSent,

    /// <summary>The broker didn't answer and may have stored the message.</summary>
    Uncertain,
}

/// <summary>Resends and redelivers messages through <see cref="ClusterActions"/>, each only once unless the user asks for more.</summary>
public sealed class MessageActions(ClusterActions actions, ClusterGateway gateway, ResentMessages resent)
{
    /// <summary>Sends a copy of a message as a new message.</summary>
    /// <param name="record">The message to copy.</param>
    /// <param name="again">Also resends a message that was resent before.</param>
    /// <param name="cancellationToken">Has no effect after sending has begun.</param>
    /// <returns>The outcome, and the broker's answer when the message was sent.</returns>
    public Task<(ResendOutcome Outcome, SendResult? Result)> ResendAsync(
        MessageRecord record, ResendTarget target, bool again, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return ResendAsync(gateway.Context, record, target, again, isOneOfMany: false);
    }

    /// <param name="isOneOfMany">The caller records one change for all messages.</param>
    internal async Task<(ResendOutcome Outcome, SendResult? Result)> ResendAsync(
        OperationContext call, MessageRecord record, ResendTarget target, bool again, bool isOneOfMany)
    {
        actions.DemandPermission();
        var message = new StoredMessage(record);
        var group = target == ResendTarget.Group ? message.DeadLetterGroup : null;
        var key = ResentMessages.KeyOf(record);
        if (!resent.TryReserve(key, again)) return (ResendOutcome.WasSent, null);
        try
        {
            if (!again && await DeadLetterOps.WasResentAsync(call, message).ConfigureAwait(false))
            {
                resent.SetSent(key);
                return (ResendOutcome.WasSent, null);
            }

            var change = new Change("Message sent", group is null ? message.OriginalTopic : TopicNames.Retry(group));
            var result = await (isOneOfMany ? SendAsync() : actions.ChangeAsync(change, SendAsync, static sent => sent.MessageId))
                .ConfigureAwait(false);
            resent.SetSent(key);
            return (ResendOutcome.Sent, result);
        }
        catch (RocketMQException e) when (e.MayBeStored)
        {
            resent.SetUncertain(key);
            if (e is OperationException { Refusal: Refusals.NotAcknowledged }) throw;
            return (ResendOutcome.Uncertain, null);
        }
        catch
        {
            resent.Release(key);
            throw;
        }

        Task<SendResult> SendAsync() => MessageOps.ResendAsync(call, message, group).ApplyAsync();
    }

    /// <summary>Marks a dead letter that another program has resent, or this console before its last start.</summary>
    public async Task MarkIfResentAsync(MessageRecord record)
    {
        var key = ResentMessages.KeyOf(record);
        if (resent.Find(key) is not null) return;
        var wasResent = await DeadLetterOps.WasResentAsync(gateway.Context, new(record)).ConfigureAwait(false);
        if (wasResent && resent.TryReserve(key, again: false)) resent.SetSent(key);
    }

    /// <returns>The client's answer as JSON.</returns>
    public Task<string> ConsumeDirectlyAsync(MessageRecord message, string group, string? clientId) =>
        actions.ChangeAsync(new Change("Message consumed on request", $"{message.Topic} → {group}"), () =>
            MessageOps.DeliverAsync(gateway.Context, message, group, clientId).ApplyAsync());

    /// <summary>Makes the broker check a given-up half message again; returns false when this console has requested it before.</summary>
    public async Task<bool> ResumeHalfAsync(string brokerAddress, MessageRow row)
    {
        if (!resent.TryReserve(row.ResendKey, again: false)) return false;
        try
        {
            await actions.ChangeAsync(new Change("Half message checked again", row.Id), () =>
                gateway.Admin.Messages.ResumeHalfAsync(brokerAddress, row.OffsetId)).ConfigureAwait(false);
            resent.SetSent(row.ResendKey);
            return true;
        }
        catch (RemotingTimeoutException)
        {
            resent.SetUncertain(row.ResendKey);
            throw;
        }
        catch
        {
            resent.Release(row.ResendKey);
            throw;
        }
    }
}
