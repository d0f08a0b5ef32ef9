using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

internal static class GroupOps
{
    private static readonly TableWriter<SubscriptionGroupConfig> Writer = new(
        RequestCode.UpdateAndCreateSubscriptiongroupList, "groupConfigList", ApacheRelease.FirstWithGroupLists, MasterTables.GroupsAsync);

    /// <summary>The preview is what each master gets. An existing group may be put on named brokers that lack it.</summary>
    public static async Task<PlannedChange<IReadOnlyList<GroupWrite>>> CreateAsync(
        OperationContext call, SubscriptionGroupConfig group, IReadOnlyCollection<string> brokers)
    {
        var name = group.GroupName;
        if (TopicNames.WhyInvalidGroup(name) is { } problem) throw new OperationException(Refusals.InvalidName, name, problem);
        var masters = await HoldersAsync(call, name, brokers).ConfigureAwait(false);
        if (masters.Any(static one => one.Group is not null)) throw new OperationException(Refusals.GroupExists, name);
        IReadOnlyList<GroupWrite> writes = await Task.WhenAll(masters.Select(async one =>
            GroupWrite.Of(await BrokerRelease.OfAsync(call, one.Master).ConfigureAwait(false), null, group))).ConfigureAwait(false);
        return new(() => Task.FromResult(writes), () => WriteAsync(call, $"group {name} was not created on all brokers", writes));
    }

    /// <param name="addsBrokers">A master that lacks the group gets it, starting from the settings of another. Named ones always
    /// do.</param>
    public static async Task<(IReadOnlyList<GroupWrite> Writes, PlannedChange Change)> UpdateAsync(
        OperationContext call, string name, IReadOnlyCollection<string> brokers,
        Func<SubscriptionGroupConfig, SubscriptionGroupConfig> edit, bool addsBrokers = false)
    {
        var model = (await Lookup.GroupAsync(call, name).ConfigureAwait(false)).Configs.Values.FirstOrDefault()
            ?? throw new OperationException(Refusals.NoGroupSettings, name);
        var writes = await Task.WhenAll((await HoldersAsync(call, name, brokers).ConfigureAwait(false))
            .Where(one => one.Group is not null || addsBrokers || brokers.Count > 0)
            .Select(async one => GroupWrite.Of(
                await BrokerRelease.OfAsync(call, one.Master).ConfigureAwait(false), one.Group, edit(one.Group ?? model))))
            .ConfigureAwait(false);
        if (writes.Length == 0) throw new OperationException(Refusals.NoGroupSettings, name);
        return (writes, new(() => WriteAsync(call, $"group {name} was not changed on all brokers", writes)));
    }

    /// <summary>
    /// Sets whether the brokers assign queues to the group's clients or hand out messages. The preview lists the masters.
    /// </summary>
    public static async Task<PlannedChange<IReadOnlyList<BrokerEndpoint>>> SetModeAsync(
        OperationContext call, MessageRequestMode mode, IReadOnlyCollection<string> brokers)
    {
        await Lookup.TopicAsync(call, mode.Topic).ConfigureAwait(false);
        await Lookup.GroupAsync(call, mode.ConsumerGroup).ConfigureAwait(false);
        if (PopTopics.IsRetry(mode.Topic)) throw new OperationException(Refusals.InvalidName, mode.Topic, "a retry topic has no mode");
        var masters = await Lookup.AllMastersAsync(call, brokers).ConfigureAwait(false);
        foreach (var master in masters)
            (await BrokerRelease.OfAsync(call, master).ConfigureAwait(false)).Demand(ApacheRelease.FirstWithPop, mode.Mode);
        return new(() => Task.FromResult(masters), () => ReadBack.OnEachAsync(
            call, $"the mode of group {mode.ConsumerGroup} was not changed on all brokers", masters.Select(static one => one.Address),
            address => call.Admin.Groups.SetRequestModeAsync(address, mode, call.Token),
            async address => ReadBack.FirstDifference(address, ("mode", mode.Mode, (await MasterTables.ModesAsync(call, address)
                .ConfigureAwait(false)).Find(one => (one.Topic, one.ConsumerGroup) == (mode.Topic, mode.ConsumerGroup))?.Mode))));
    }

    /// <summary>The preview lists the messages that the group has not consumed.</summary>
    public static async Task<PlannedChange<IReadOnlyList<OffsetMove>>> DeleteAsync(OperationContext call, string name, bool withOffsets)
    {
        await Lookup.GroupAsync(call, name).ConfigureAwait(false);
        var masters = await HoldersAsync(call, name, []).ConfigureAwait(false);
        await NoteClientsAsync(call, name).ConfigureAwait(false);
        return new(() => OffsetOps.BacklogAsync(call, name, null),
            () => DeleteAsync(call, masters.Select(static one => one.Master), [name], withOffsets));
    }

    public static async Task DeleteAsync(
        OperationContext call, IEnumerable<BrokerEndpoint> masters, IReadOnlyList<string> names, bool withOffsets)
    {
        await call.ChangeEachAsync(names, name => call.Admin.Groups.DeleteAsync(name, withOffsets, call.Token)).ConfigureAwait(false);
        await Writer.ConfirmDeletionAsync(call, "group", masters, names).ConfigureAwait(false);
    }

    public static async Task NoteClientsAsync(OperationContext call, string name)
    {
        if (await OffsetOps.IsOnlineAsync(call, name).ConfigureAwait(false)) call.NoteThat(Notes.GroupComesBack, name);
    }

    public static Task WriteAsync(OperationContext call, string failure, IReadOnlyList<GroupWrite> writes) =>
        Writer.WriteAsync(call, failure, writes);

    private static async Task<(BrokerEndpoint Master, SubscriptionGroupConfig? Group)[]> HoldersAsync(
        OperationContext call, string name, IEnumerable<string> brokers) =>
        await Task.WhenAll((await Lookup.AllMastersAsync(call, brokers).ConfigureAwait(false)).Select(async master =>
            (master, (await MasterTables.GroupsAsync(call, master.Address).ConfigureAwait(false)).GetValueOrDefault(name))))
            .ConfigureAwait(false);
}
