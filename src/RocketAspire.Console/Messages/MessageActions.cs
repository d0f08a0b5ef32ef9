using System.Globalization;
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
    /// <summary>After this number of consecutive failures the console stops resending.</summary>
    private const int MaxConsecutiveFailures = 3;

    /// <summary>Sends a copy of a message as a new message.</summary>
    /// <param name="record">The message to copy.</param>
    /// <param name="again">Also resends a message that was resent before.</param>
    /// <param name="cancellationToken">Has no effect after sending has begun.</param>
    /// <param name="isOneOfMany">The caller records one change for all messages.</param>
    /// <returns>The outcome, and the broker's answer when the message was sent.</returns>
    public async Task<(ResendOutcome Outcome, SendResult? Result)> ResendAsync(
        MessageRecord record,
        ResendTarget target,
        bool again,
        CancellationToken cancellationToken = default,
        bool isOneOfMany = false
    )
    {
        actions.DemandPermission();
        var message = new StoredMessage(record);
        var group = target == ResendTarget.Group ? message.DeadLetterGroup : null;
        var key = ResentMessages.KeyOf(record);
        cancellationToken.ThrowIfCancellationRequested();
        if (!resent.TryReserve(key, again)) return (ResendOutcome.WasSent, null);
        try
        {
            if (!again && await DeadLetterOps.WasResentAsync(gateway.Context, message).ConfigureAwait(false))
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

        Task<SendResult> SendAsync() => MessageOps.ResendAsync(gateway.Context, message, group).ApplyAsync();
    }

    /// <summary>Marks a dead letter that another program has resent, or this console before its last start.</summary>
    public async Task MarkIfResentAsync(MessageRecord record)
    {
        var key = ResentMessages.KeyOf(record);
        if (resent.Find(key) is not null) return;
        var wasResent = await DeadLetterOps.WasResentAsync(gateway.Context, new(record)).ConfigureAwait(false);
        if (wasResent && resent.TryReserve(key, again: false)) resent.SetSent(key);
    }

    /// <summary>Resends messages one after the other; throws the last failure after several consecutive ones.</summary>
    /// <param name="source">The name of the messages in the audit log.</param>
    /// <param name="again">Also resends messages that were resent before.</param>
    /// <param name="work">Receives the progress.</param>
    public async Task ResendAsync(
        string source,
        IAsyncEnumerable<MessageRecord> messages,
        ResendTarget target,
        bool again,
        BackgroundWork work
    )
    {
        try
        {
            await ResendEachAsync(messages, target, again, work).ConfigureAwait(false);
        }
        finally
        {
            if (work.Succeeded > 0)
            {
                var sent = work.Succeeded.ToString(CultureInfo.InvariantCulture);
                actions.Record(new Change("Messages sent again", source, null, sent), work.Problem);
            }
        }
    }

    private async Task ResendEachAsync(IAsyncEnumerable<MessageRecord> messages, ResendTarget target, bool again, BackgroundWork work)
    {
        var failures = 0;
        await foreach (var record in messages.WithCancellation(work.Token).ConfigureAwait(false))
        {
            try
            {
                var (outcome, _) = await ResendAsync(record, target, again, work.Token, isOneOfMany: true).ConfigureAwait(false);
                if (outcome == ResendOutcome.Sent)
                {
                    work.AddSucceeded();
                }
                else if (outcome == ResendOutcome.WasSent)
                {
                    work.AddSkipped();
                }
                else
                {
                    work.Note(
                        $"{MessageId.Create(record.StoreHost, record.PhysicalOffset)}: the broker didn't answer in time and may have stored the message; search for the message before you send it again"
                    );
                }
                failures = 0;
            }
            catch (Exception e) when ((ClusterReader.IsClusterFault(e) || e is ArgumentException) && e is not ReadOnlyException)
            {
                work.Note($"{MessageId.Create(record.StoreHost, record.PhysicalOffset)}: {e.Message}");
                if (++failures >= MaxConsecutiveFailures) throw;
            }
        }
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
