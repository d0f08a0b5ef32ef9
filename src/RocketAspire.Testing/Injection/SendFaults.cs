using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Testing.Injection;

/// <summary>Records the sends and the ends of transactions, and applies the plan's faults to them.</summary>
/// <param name="failOver">Has the broker killed and restarted in the background.</param>
internal sealed class SendFaults(FaultPlan plan, Action<RocketMQTestBroker> failOver)
{
    // The clients of Java and ours make three attempts.
    private const int FurtherAttempts = 2;

    // By message id, how many attempts are still refused.
    private readonly ConcurrentDictionary<string, int> _refusals = new(StringComparer.Ordinal);

    private readonly UnacknowledgedSends _unacknowledged = new(plan);

    /// <summary>The local ports of producers that must restart before the broker asks about their transactions.</summary>
    public ConcurrentQueue<int> Restarts { get; } = new();

    public LateDuplicates Late { get; } = new(plan);

    public IRequestProcessor Wrap(RocketMQTestBroker broker, IRequestProcessor processor)
    {
        if (processor.Code != RequestCode.EndTransaction && !RocketMQTestRequests.Sends.Contains(processor.Code)) return processor;
        Late.Register(broker, processor);
        return new Processor(processor.Code, (connection, request, token) =>
        {
            if (!plan.IsActive || RocketMQTestRequests.IsProbe(request)) return processor.ProcessAsync(connection, request, token);
            if (processor.Code != RequestCode.EndTransaction) return SendAsync(broker, processor, connection, request, token);
            return LosesEnd(connection, request)
                ? new(request.CreateResponse(ResponseCode.Success))
                : processor.ProcessAsync(connection, request, token);
        });
    }

    private static string IdOf(MessageRecord record) => MessageProperties.Get(record.Properties.Span, MessageProperties.UniqKey) ?? "";

    private static RemotingCommand Busy(RemotingCommand request) =>
        request.CreateResponse(ResponseCode.SystemBusy, SendCodes.BusyInTest);

    private async ValueTask<RemotingCommand?> SendAsync(
        RocketMQTestBroker broker, IRequestProcessor inner, RemotingConnection connection, RemotingCommand request, CancellationToken token)
    {
        var records = SendMessageRequestHeader.TryRead(request, out var header, out _) ? SentMessages.Of(header, request) : [];
        var sent = records.Select(record => (Record: record, Message: plan.Ledger.Track(record.Topic, record)!))
            .Where(static one => one.Message is not null).ToList();
        if (IsRefused(sent)) return Busy(request);
        foreach (var (record, message) in sent)
        {
            message.IsFromTest |= header.ProducerGroup.EndsWith(TestClients.Group, StringComparison.Ordinal);
            message.NeedsNoAcknowledgement |= !UnacknowledgedSends.IsExpectedFor(request, record);
            plan.Ledger.Note(message, $"sent with the id {IdOf(record)}");
        }

        if (_unacknowledged.Answer(request, header, sent) is { } unacknowledged) return unacknowledged;
        var response = await inner.ProcessAsync(connection, request, token).ConfigureAwait(false);
        var isStored = response?.Code == ResponseCode.Success;
        foreach (var (_, message) in isStored ? [] : sent)
            plan.Ledger.Note(message, $"the send got code {response?.Code}: {response?.Remark}");
        if (isStored) Late.Keep(broker, connection, request, sent);
        if (!isStored || request.IsOneway) return response;
        var isLost = false;
        foreach (var (record, message) in sent) isLost |= LosesAnswer(broker, record, message);
        if (!isLost) return response;
        connection.Close();
        return null;
    }

    private bool IsRefused(List<(MessageRecord Record, TrackedMessage Message)> sent)
    {
        var isRefused = false;
        foreach (var (record, message) in sent)
        {
            var id = IdOf(record);
            if (_refusals.TryGetValue(id, out var left) && left > 0)
            {
                _refusals[id] = left - 1;
                plan.Ledger.Note(message, $"another attempt with the id {id} is refused");
            }
            else if (plan.Take(FaultKind.RefusedSend, message, record) is { } fault)
            {
                _refusals[id] = FurtherAttempts;
                plan.Fire(fault, "the broker is busy, and refuses three attempts to send it");
            }
            else
            {
                continue;
            }

            isRefused = true;
        }

        return isRefused;
    }

    private bool LosesAnswer(RocketMQTestBroker broker, MessageRecord record, TrackedMessage message)
    {
        if (plan.Take(FaultKind.LostAnswer, message, record) is { } lost)
        {
            plan.Fire(lost, "the broker stores it, and the answer is lost");
        }
        else if (plan.Take(FaultKind.UncertainSend, message, record) is { } uncertain)
        {
            _refusals[IdOf(record)] = FurtherAttempts;
            plan.Fire(uncertain, "the broker stores it, the answer is lost, and the producer's further attempts are refused");
        }
        else if (plan.Take(FaultKind.Failover, message, record) is { } crash)
        {
            failOver(broker);
            plan.Fire(crash, $"{broker.Name} stores it, and crashes before it answers");
        }
        else
        {
            return false;
        }

        return true;
    }

    private bool LosesEnd(RemotingConnection connection, RemotingCommand request)
    {
        if (!RequestHeader.TryRead<EndTransactionRequestHeader>(request.ExtFields, out var end, out _)) return false;
        if (plan.Ledger.Find(end.MsgId) is not var (message, record)) return false;
        var decision = end.CommitOrRollback switch
        {
            MessageSysFlag.TransactionCommit => "commit",
            MessageSysFlag.TransactionRollback => "rollback",
            _ => "unknown",
        };
        plan.Ledger.Note(
            message, end.FromTransactionCheck ? $"the checker answers: {decision}" : $"the producer ends its transaction: {decision}");
        // The broker doesn't have the half message, and would refuse its end.
        if (end.CommitLogOffset == UnacknowledgedSends.LostOffset) return true;
        if (end.FromTransactionCheck || decision == "unknown") return false;
        if (plan.Take(FaultKind.LostEnd, message, record) is { } lost)
        {
            plan.Fire(lost, $"the {decision} of its transaction is lost");
            return true;
        }

        if (plan.Take(FaultKind.LostEndAndRestart, message, record) is not { } restart) return false;
        Restarts.Enqueue(connection.RemoteEndPoint.Port);
        plan.Fire(restart, $"the {decision} of its transaction is lost, and the producer's instance restarts before the broker asks");
        return true;
    }
}
