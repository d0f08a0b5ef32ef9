using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Groups;

/// <summary>Deletes consumer groups' settings, and their progress if asked for: safe before the answer.</summary>
internal sealed class GroupDeletion(
    SubscriptionGroupTable groups, ConsumerOffsetTable offsets, TableCommits commits, LiveOptions liveOptions)
{
    /// <summary>Null when that is done, else why not.</summary>
    public async ValueTask<Refusal?> DeleteAsync(IReadOnlyList<string> names, bool withProgress)
    {
        var isSlave = liveOptions.IsSlave;
        if (isSlave && liveOptions.Current.Rules.SlaveAcceptsDeletions) return Refusal.DeletionLeftToMaster;
        if (isSlave) return new(ResponseCode.SystemError, Refusal.SlaveRemark);
        if (commits.Groups.Begin(out var ticket) is { } notHere) return notHere;
        if (commits.ConsumerOffsets.Begin(out var offsetsTicket) is { } offsetsNotHere) return offsetsNotHere;
        if (withProgress && !offsets.PrepareReset()) return new(ResponseCode.SystemBusy, "the broker still reads its log, try again");
        foreach (var group in names) groups.Remove(group);
        if (await commits.Groups.CommitAsync(ticket).ConfigureAwait(false) is { } failed) return failed;
        if (!withProgress) return null;
        foreach (var group in names) offsets.RemoveGroup(group);
        return await commits.ConsumerOffsets.CommitAsync(offsetsTicket).ConfigureAwait(false);
    }
}
