using RocketAspire.Client;
using RocketAspire.Console.Access;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Messages;
using RocketAspire.Console.Text;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Changes;

public sealed class DeadLetterResend(ClusterActions actions, Preferences texts, CurrentUser user, ResentMessages resent, JobList jobs)
    : ChangeSource(actions, texts)
{
    private const int MaxConsecutiveFailures = 3;

    /// <summary>The running resends of this cluster, and those that have ended lately. The subject is the topic of the letters.</summary>
    public IReadOnlyList<Job> Jobs => jobs.Of(Actions.ClusterName);

    private string IsRunning => L["Another resend of this group is running."];

    public PendingChange All(string group, ResendTarget target) => BeginJob(
        group, target, again: false, (call, work, countSent) => ResendAllAsync(call, group, target, work, countSent), async call =>
        {
            var open = await DeadLetterOps.PreviewAsync(call, group, target == ResendTarget.Topic).ConfigureAwait(false);
            return Count(L["All dead letters that are still open are resent as new messages. The dead letters stay. Open:"], new(open));
        });

    /// <param name="again">Also resends letters that were resent before.</param>
    public PendingChange Some(
        string group, string effect, Func<BackgroundWork, IAsyncEnumerable<MessageRecord>> read, ResendTarget target, bool again) =>
        BeginJob(
            group, target, again, (call, work, countSent) => ResendEachAsync(call, read(work), target, again, work, countSent),
            _ => Task.FromResult(effect));

    private PendingChange BeginJob(
        string group, ResendTarget target, bool again, Func<OperationContext, BackgroundWork, Action, Task> resend,
        Func<OperationContext, Task<string>> describe)
    {
        var change = new Change("Messages sent again", TopicNames.Dlq(group));
        // Finding them reads all letters, so only the preview does it.
        List<string>? others = target == ResendTarget.Topic ? null : [];
        return BeginOnOne(change, async call =>
        {
            if (Jobs.Any(job => job.Change.Subject == change.Subject && job.Work.IsRunning)) throw new OperationException(IsRunning);
            others ??= await DeadLetterOps.OtherGroupsAsync(call, group, withResent: again).ConfigureAwait(false);
            return new(new PlannedChange(() => Start(call)))
            {
                Lines = [await describe(call).ConfigureAwait(false)],
                Warnings = others.Count == 0 ? [] : [$"{L["These groups receive the messages too:"]} {string.Join(", ", others)}"],
                NameToType = group,
                StartsJob = true,
            };
        });

        Task Start(OperationContext call)
        {
            var job = new Job(Actions.ClusterName, user.Name, change);
            var noting = call with { Note = job.Work.Note };
            var hasStarted = jobs.TryStart(job, countSent => resend(noting, job.Work, countSent), Actions.Record);
            return hasStarted ? Task.CompletedTask : throw new OperationException(IsRunning);
        }
    }

    private async Task ResendAllAsync(OperationContext call, string group, ResendTarget target, BackgroundWork work, Action countSent)
    {
        await MessageLookup.NoteGapsAsync(call, TopicNames.Dlq(group), work).ConfigureAwait(false);
        var queues = await DeadLetterOps.QueuesAsync(call, group).ConfigureAwait(false);
        var total = queues.Sum(static queue => queue.End - queue.Next);
        await DeadLetterOps.ResendAsync(call, group, target == ResendTarget.Topic, BeforeEachAsync, AfterEach, WasResent)
            .ConfigureAwait(false);

        bool? WasResent(StoredMessage letter) => resent.Find(ResentMessages.KeyOf(letter.Record))?.State switch
        {
            null => false,
            ResentState.Sent => true,
            _ => null,
        };

        // The job ends between two letters, so that each copy is counted and marked.
        Task BeforeEachAsync()
        {
            work.Token.ThrowIfCancellationRequested();
            Actions.DemandPermission();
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
            Actions.DemandPermission();
            var id = MessageId.Create(record.StoreHost, record.PhysicalOffset);
            try
            {
                if (await ResendOnceAsync(call, record, target, again).ConfigureAwait(false)) countSent();
                else work.AddSkipped();
                failures = 0;
            }
            catch (Exception e) when (ClusterReader.IsClusterFault(e) || e is ArgumentException)
            {
                work.Note($"{id}: {e.Message}");
                if (++failures >= MaxConsecutiveFailures) throw;
            }
        }
    }

    /// <returns>False for a letter that was resent before.</returns>
    private async Task<bool> ResendOnceAsync(OperationContext call, MessageRecord record, ResendTarget target, bool again)
    {
        if (!again && await resent.HasAsync(call, record).ConfigureAwait(false)) return false;
        return await resent.OnceAsync(ResentMessages.KeyOf(record), again, SendAsync).ConfigureAwait(false) is not null;

        async Task<string> SendAsync()
        {
            var letter = new StoredMessage(record);
            // The user has asked for the letters that were resent before, so a note about each would tell nothing.
            var plan = MessageOps.ResendAsync(call with { Note = static _ => { } }, letter, ResendChanges.GroupOf(letter, target));
            return (await plan.ApplyAsync().ConfigureAwait(false)).MessageId;
        }
    }
}
