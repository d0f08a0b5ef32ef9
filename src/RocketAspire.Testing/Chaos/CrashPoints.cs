using System.Data.Common;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>
/// The sends, commits and marks of one instance. The run without faults records them. A seed crashes the instance at some of them,
/// or fails a commit.
/// </summary>
internal sealed class CrashPoints(ServiceInstance instance, ServiceInstances service, FaultPlan plan)
{
    // A loop that polls passes its points any number of times, and only the first few occur in each run.
    private const int MaxBackgroundPoints = 10;

    // Other marks can be anywhere, also where no database can fail.
    private const string CommitMark = "before commit";

    public static void Publishing(MessageLedger ledger, string id, RocketMQMessage message)
    {
        if (NameOf(message) is { } name) ledger.Reserve(id, name);
    }

    public void ThrowIfDead()
    {
        if (instance.IsDead) throw instance.Crashed();
    }

    public async Task<SendResult> SendAsync(
        OutgoingMessage outgoing, Func<CancellationToken, ValueTask<SendResult>> send, CancellationToken cancellationToken)
    {
        if (instance.IsCutOff) throw instance.Crashed();
        var messages = Announce(outgoing);
        messages.ForEach(message => Pass(FaultKind.CrashBeforeSend, message, null, null, "right before it sends the message"));
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, instance.CrashToken);
        var (cause, mayBeFault) = (MessageCause.Current, true);
        SendResult result;
        try
        {
            result = await send(either.Token).ConfigureAwait(false);
            // A one-way send has no result.
            mayBeFault = result is { IsAcknowledged: false };
        }
        catch (Exception e) when (e is ArgumentException or RocketMQException { IsTransient: false, MayBeStored: false })
        {
            mayBeFault = false;
            throw;
        }
        finally
        {
            if (mayBeFault && cause is not null) cause.HasMetFault = true;
        }

        messages.ForEach(message => Pass(FaultKind.CrashAfterSend, message, null, null, "right after the broker has stored the message"));
        return result!;
    }

    /// <summary>Returns the crash point behind the commit; null when this commit has none.</summary>
    /// <param name="transaction">Null for a statement that commits by itself.</param>
    public Action? BeforeCommit(DbConnection? connection, DbTransaction? transaction)
    {
        if (NextPoint("commit") is not var (cause, point)) return null;
        Pass(FaultKind.CrashBeforeCommit, cause.Subject!, cause.Receiver, point, $"right before {point}");
        FailIfPlanned(cause, point, connection, transaction);
        return () =>
        {
            if (cause != service.Background) plan.Ledger.Note(cause.Subject!, $"{instance.Name}: {point} succeeds");
            Pass(FaultKind.CrashAfterCommit, cause.Subject!, cause.Receiver, point, $"right after {point}");
        };
    }

    public void Mark(string name)
    {
        ThrowIfDead();
        if (NextPoint(name) is not var (cause, point)) return;
        Pass(FaultKind.CrashAtMark, cause.Subject!, cause.Receiver, point, $"at '{point}'");
        if (point.StartsWith(CommitMark, StringComparison.OrdinalIgnoreCase)) FailIfPlanned(cause, point, null, null);
    }

    private static string? NameOf(RocketMQMessage message) =>
        MessageCause.Current is { Subject: not null } cause ? cause.NextName(TrackedMessage.TypeOf(message.Topic, message.Tag)) : null;

    private List<TrackedMessage> Announce(OutgoingMessage outgoing)
    {
        if (outgoing.IsReply || !MessageLedger.IsOfApplication(outgoing.Topic)) return [];
        var ids = outgoing.IsBatch ? outgoing.Id.Split(',') : [outgoing.Id];
        var messages = outgoing.Messages.Zip(ids, (message, id) => plan.Ledger.Announce(outgoing.Topic, id, message, NameOf(message)))
            .ToList();
        messages.ForEach(message => message.Sender = service.Name);
        return messages;
    }

    private (MessageCause Cause, string Point)? NextPoint(string name)
    {
        if ((MessageCause.Current ?? service.Background) is not { Subject: not null } cause || !instance.IsStarted) return null;
        var number = cause.Next("point " + name);
        return cause == service.Background && number > MaxBackgroundPoints ? null : (cause, $"{name} {number}");
    }

    private void FailIfPlanned(MessageCause cause, string point, DbConnection? connection, DbTransaction? transaction)
    {
        if (!instance.CanCrash) return;
        cause.Subject!.Spots.TryAdd(new(FaultKind.FailedCommit, cause.Receiver, point), service.Name);
        var fault = plan.Take(FaultKind.FailedCommit, cause.Subject, null, cause.Receiver, point);
        if (fault is null) return;
        // A server ends the transaction whose commit fails. A busy SQLite leaves it open, for the service to roll back.
        if (!CommitFailure.IsSqlite(connection)) transaction?.Rollback();
        cause.HasMetFault = true;
        plan.Fire(fault, $"{instance.Name} gets a transient error of its database at '{point}', and keeps running");
        throw CommitFailure.For(connection);
    }

    private void Pass(FaultKind kind, TrackedMessage subject, string? receiver, string? point, string moment)
    {
        var canCrash = instance.CanCrash;
        if (canCrash) subject.Spots.TryAdd(new(kind, receiver, point), service.Name);
        // Another fault can crash the instance during a commit that succeeds. That has the same effect, and no later commit repeats it.
        var diedInCommit = kind == FaultKind.CrashAfterCommit && instance.IsDead;
        if ((canCrash || diedInCommit) && plan.Take(kind, subject, null, receiver, point) is { } fault)
        {
            var isFirst = instance.Crash();
            plan.Fire(fault, $"{instance.Name} {(isFirst ? "crashes" : "has already crashed")} {moment}");
        }

        ThrowIfDead();
    }
}
