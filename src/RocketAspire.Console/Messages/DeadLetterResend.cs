using RocketAspire.Client;
using RocketAspire.Console.Access;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

/// <summary>Resends many dead letters of a group as a job.</summary>
public sealed class DeadLetterResend(
    ClusterActions actions,
    CurrentUser user,
    ClusterGateway gateway,
    MessageActions messages,
    ResentMessages resent,
    JobList jobs)
{
    /// <summary>After this number of consecutive failures the console stops resending.</summary>
    private const int MaxConsecutiveFailures = 3;

    /// <summary>The running resends of this cluster, and those that have ended lately. The subject is the topic of the letters.</summary>
    public IReadOnlyList<Job> Jobs => jobs.Of(actions.ClusterName);

    /// <summary>Resends all letters that no program has resent, in the same way as the tool.</summary>
    /// <returns>Null while another resend of the group is running.</returns>
    /// <exception cref="RocketMQException">The console or the user's role allows no changes.</exception>
    public Job? StartAll(string group, ResendTarget target) =>
        Start(group, (call, work, countSent) => ResendAllAsync(call, group, target, work, countSent));

    /// <summary>Resends the letters that <paramref name="read"/> returns.</summary>
    /// <param name="again">Also resends letters that were resent before.</param>
    /// <inheritdoc cref="StartAll"/>
    public Job? Start(string group, Func<BackgroundWork, IAsyncEnumerable<MessageRecord>> read, ResendTarget target, bool again) =>
        Start(group, (call, work, countSent) => ResendEachAsync(call, read(work), target, again, work, countSent));

    private Job? Start(string group, Func<OperationContext, BackgroundWork, Action, Task> resend)
    {
        actions.DemandPermission();
        // The job stays with this connection, even if a user gives the cluster other name servers meanwhile.
        var call = gateway.Context;
        var job = new Job(actions.ClusterName, user.Name, new Change("Messages sent again", TopicNames.Dlq(group)));
        var hasStarted = jobs.TryStart(
            job, countSent => resend(call, job.Work, countSent), (change, problem) => actions.Record(change, problem));
        return hasStarted ? job : null;
    }

    private async Task ResendAllAsync(OperationContext call, string group, ResendTarget target, BackgroundWork work, Action countSent)
    {
        await MessageLookup.NoteGapsAsync(call, TopicNames.Dlq(group), work).ConfigureAwait(false);
        var queues = await DeadLetterOps.QueuesAsync(call, group).ConfigureAwait(false);
        var total = queues.Sum(static queue => queue.End - queue.Next);
        await DeadLetterOps.ResendAsync(call with { Note = work.Note }, group, target == ResendTarget.Topic, BeforeEachAsync, AfterEach)
            .ConfigureAwait(false);

        // The job ends between two letters, so that each copy is counted and marked.
        Task BeforeEachAsync()
        {
            work.Token.ThrowIfCancellationRequested();
            actions.DemandPermission();
            work.Advance(work.Done + 1, total);
            return Task.CompletedTask;
        }

        void AfterEach(StoredMessage letter, bool isSentNow)
        {
            var key = ResentMessages.KeyOf(letter.Record);
            if (resent.TryReserve(key, again: isSentNow)) resent.SetSent(key);
            if (isSentNow) countSent();
            else work.AddSkipped();
        }
    }

    private async Task ResendEachAsync(
        OperationContext call, IAsyncEnumerable<MessageRecord> letters, ResendTarget target, bool again,
        BackgroundWork work, Action countSent)
    {
        var failures = 0;
        await foreach (var record in letters.ConfigureAwait(false))
        {
            work.Token.ThrowIfCancellationRequested();
            actions.DemandPermission();
            var id = MessageId.Create(record.StoreHost, record.PhysicalOffset);
            try
            {
                var (outcome, _) = await messages.ResendAsync(call, record, target, again, isOneOfMany: true).ConfigureAwait(false);
                if (outcome == ResendOutcome.Sent) countSent();
                else if (outcome == ResendOutcome.WasSent) work.AddSkipped();
                else work.Note($"{id}: the broker didn't answer and may have stored the message; search for it before you resend it");
                failures = 0;
            }
            catch (Exception e) when (ClusterReader.IsClusterFault(e) || e is ArgumentException)
            {
                work.Note($"{id}: {e.Message}");
                if (++failures >= MaxConsecutiveFailures) throw;
            }
        }
    }
}
