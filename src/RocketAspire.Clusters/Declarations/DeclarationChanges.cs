using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Declarations;

/// <summary>A master can't have a topic or group as it is declared.</summary>
internal sealed class DeclarationException(string message) : RocketMQException(message);

/// <summary>The effect of a declaration on one master.</summary>
/// <param name="Before">Null: the master lacks the topic or group.</param>
/// <param name="Problem">Why the master doesn't get it; null when it does.</param>
internal sealed record DeclarationChange<T>(T? Before, T After, RocketMQException? Problem) where T : class;

/// <summary>
/// Collects the checked writes that give masters their declared topics and groups, and applies them. The AppHost, <c>up</c>, <c>apply</c>
/// and the test server all use it.
/// </summary>
/// <param name="masters">A master that lacks a topic or group starts from the settings that another of these has.</param>
internal sealed class DeclarationChanges(OperationContext call, IReadOnlyList<DeclaredMaster> masters)
{
    private static readonly TimeSpan ElectionWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ElectionPause = TimeSpan.FromMilliseconds(100);

    private readonly List<TopicWrite> _topics = [];
    private readonly List<GroupWrite> _groups = [];

    public bool IsEmpty => _topics.Count == 0 && _groups.Count == 0;

    /// <summary>Gives each registered master of a planned cluster all declarations, or none when one of them can't work.</summary>
    /// <param name="note">Receives what a user should know about a change that succeeds.</param>
    public static async Task ApplyAsync(
        RocketMQConnection connection, BrokerAbilities abilities, DeclarationSet declared, Action<string> note,
        CancellationToken cancellationToken)
    {
        var admin = new RocketMQAdmin(connection);
        var call = new OperationContext(connection, admin, admin, "", cancellationToken) { Note = note };
        var masters = await Lookup.MastersAsync(call, []).ConfigureAwait(false);
        var groups = masters.Select(static one => one.BrokerName).ToList();
        var started = Stopwatch.GetTimestamp();
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                // A group that is still electing must not be left out.
                if (!isFirst) masters = await Lookup.AllMastersAsync(call, groups).ConfigureAwait(false);
                await ApplyAtAsync(call, masters, abilities, declared).ConfigureAwait(false);
                return;
            }
            catch (RocketMQException e) when (IsElection(e) && Stopwatch.GetElapsedTime(started) < ElectionWait)
            {
                await Task.Delay(ElectionPause, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <param name="readQueues">Null: consumers keep each queue that they have.</param>
    public DeclarationChange<TopicConfig> Add(DeclaredTopic topic, DeclaredMaster master, int? readQueues = null)
    {
        var before = master.Tables.Topics.GetValueOrDefault(topic.Name);
        // The attributes of another master must not reach slaves that fail to copy them.
        var model = before ?? masters.Select(one => one.Tables.Topics.GetValueOrDefault(topic.Name)).OfType<TopicConfig>()
            .Select(one => one with { ReadQueueNums = 0, Attributes = master.Abilities.StoresKinds ? one.Attributes : null })
            .FirstOrDefault();
        var after = topic.On(model, master.Abilities);
        after = after with { ReadQueueNums = readQueues ?? after.ReadQueueNums };
        if (master.IsDrained) return new(after, after, null);
        if (master.Abilities.WhyWithoutKind(topic) is { } note) call.Note(note);
        return Checked(
            before, after, master.Abilities.WhyNot(topic), () => _topics.Add(TopicWrite.Of(call, master.Release, before, after)));
    }

    public DeclarationChange<SubscriptionGroupConfig> Add(DeclaredGroup group, DeclaredMaster master)
    {
        var before = master.Tables.Groups.GetValueOrDefault(group.Name);
        var model = before
            ?? masters.Select(one => one.Tables.Groups.GetValueOrDefault(group.Name)).FirstOrDefault(static one => one is not null);
        var after = group.On(model, master.Abilities);
        if (group.IsOrdered == true && !after.ConsumeMessageOrderly)
            call.Note($"{master.Broker.BrokerName} is older than RocketMQ 5.0, where only the clients of a group decide on order");
        return Checked(before, after, master.Abilities.WhyNot(group), () => _groups.Add(GroupWrite.Of(master.Release, before, after)));
    }

    /// <summary>Sends the writes, and returns when each master shows them.</summary>
    /// <exception cref="RocketMQPartialChangeException">A master refused a change, didn't answer, or doesn't show it.</exception>
    public async Task ApplyAsync()
    {
        if (_topics.Count > 0) await TopicOps.WriteAsync(call, "the topics were not changed on all brokers", _topics).ConfigureAwait(false);
        if (_groups.Count > 0) await GroupOps.WriteAsync(call, "the groups were not changed on all brokers", _groups).ConfigureAwait(false);
    }

    private static async Task ApplyAtAsync(
        OperationContext call, IReadOnlyList<BrokerEndpoint> brokers, BrokerAbilities abilities, DeclarationSet declared)
    {
        var masters = await Task.WhenAll(brokers.Select(broker => DeclaredMaster.ReadAsync(call, broker, abilities))).ConfigureAwait(false);
        var changes = new DeclarationChanges(call, masters);
        foreach (var master in masters)
        {
            foreach (var topic in declared.Topics ?? []) if (changes.Add(topic, master).Problem is { } problem) throw problem;
            foreach (var group in declared.Groups ?? []) if (changes.Add(group, master).Problem is { } problem) throw problem;
        }

        await changes.ApplyAsync().ConfigureAwait(false);
    }

    /// <summary>A leader has lost its lead since the name servers listed it, or its group has no new one yet.</summary>
    private static bool IsElection(Exception e) => e switch
    {
        RocketMQPartialChangeException partial => partial.Failed.All(static one => IsElection(one.Reason)),
        RocketMQResponseException refusal => refusal.Remark == SlaveRemarks.Refused,
        _ => e is OperationException { Refusal: Refusals.NoMaster },
    };

    private static DeclarationChange<T> Checked<T>(T? before, T after, string? whyNot, Action addWrite) where T : class
    {
        try
        {
            if (whyNot is null && !after.Equals(before)) addWrite();
            return new(before, after, whyNot is null ? null : new DeclarationException(whyNot));
        }
        catch (OperationException e)
        {
            return new(before, after, e);
        }
    }
}
