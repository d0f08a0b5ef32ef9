using RocketAspire.Client;
using RocketAspire.Console.Access;
using RocketAspire.Console.Audit;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Console.Cluster;

/// <summary>The console refuses changes because of --read-only.</summary>
public sealed class ReadOnlyException() : RocketMQException("this console refuses changes because it was started with --read-only true")
{
    public override string Advice => "start the console without --read-only to make changes";
}

/// <summary>The console refuses the change because of the user's role, or because the session has ended.</summary>
public sealed class NotAllowedException(string? user)
    : RocketMQException(user is null ? "you are not signed in" : $"the user {user} may not make changes")
{
    public override string Advice => "the file of --auth must give the user the role admin; a change of the file applies immediately";
}

/// <summary>
/// Applies the changes that pages offer. It refuses them when changes aren't allowed, and records each in the audit log.
/// </summary>
/// <remarks>Every change passes through here, so a page can't forget the check. The audit log gets the old and the new value.</remarks>
public sealed class ClusterActions(
    ConsoleOptions options,
    CurrentUser user,
    ClusterGateway gateway,
    ClusterPoller poller,
    AuditLog audit,
    ILogger<ClusterActions> logger
)
{
    public bool MayChange => !options.ReadOnly && user.MayChange;

    /// <summary>How the audit log names the cluster.</summary>
    public string ClusterName => gateway.Cluster ?? string.Join(';', gateway.NameServers);

    private OperationContext Call => gateway.Context;

    /// <param name="topic">The new settings.</param>
    /// <param name="brokers">The brokers to change; null for all.</param>
    /// <param name="opened">The settings by broker when the form was opened; empty for a new topic.</param>
    /// <exception cref="ChangedMeanwhileException">The settings have changed since then; nothing was saved.</exception>
    public Task SaveTopicAsync(TopicConfig topic, IReadOnlyCollection<string>? brokers, IReadOnlyDictionary<string, TopicConfig> opened) =>
        ChangeAllAsync(
            new("Topic saved", topic.TopicName, EditGuard.DescribeFirst(opened, EditGuard.Describe), EditGuard.Describe(topic)),
            () => EditGuard.SaveTopicAsync(gateway.Admin, topic.TopicName, opened, async () => opened.Count == 0
                ? await TopicOps.CreateAsync(Call, topic, brokers ?? []).ConfigureAwait(false)
                : (await TopicOps.UpdateAsync(Call, topic.TopicName, brokers ?? [], (_, _) => topic).ConfigureAwait(false)).Change));

    public Task DeleteTopicAsync(string topic) => ApplyAsync(
        new("Topic deleted", topic,
            EditGuard.DescribeFirst(poller.Current.Topics.FirstOrDefault(known => known.Name == topic)?.Configs, EditGuard.Describe)),
        () => TopicOps.DeleteAsync(Call, topic));

    /// <param name="group">The new settings.</param>
    /// <param name="opened">The settings by broker when the form was opened; empty for a new group.</param>
    /// <exception cref="ChangedMeanwhileException">The settings have changed since then; nothing was saved.</exception>
    public Task SaveGroupAsync(SubscriptionGroupConfig group, IReadOnlyDictionary<string, SubscriptionGroupConfig> opened) =>
        ChangeAllAsync(
            new("Group saved", group.GroupName, EditGuard.DescribeFirst(opened, EditGuard.Describe), EditGuard.Describe(group)),
            () => EditGuard.SaveGroupAsync(gateway.Admin, group.GroupName, opened, async () => opened.Count == 0
                ? await GroupOps.CreateAsync(Call, group, []).ConfigureAwait(false)
                : (await GroupOps.UpdateAsync(Call, group.GroupName, [], _ => group, addsBrokers: true).ConfigureAwait(false)).Change));

    public Task DeleteGroupAsync(string group) => ApplyAsync(
        new("Group deleted", group,
            EditGuard.DescribeFirst(poller.Current.ConsumerGroups.FirstOrDefault(one => one.Name == group)?.Configs, EditGuard.Describe)),
        () => GroupOps.DeleteAsync(Call, group, withOffsets: true));

    /// <param name="before">The values that the page showed.</param>
    /// <returns>Why a value is not in force yet; null when all are.</returns>
    public async Task<string?> SaveBrokerConfigAsync(
        string address, IReadOnlyDictionary<string, string> settings, IReadOnlyDictionary<string, string>? before = null)
    {
        var change = new Change(
            "Broker settings changed", address, before is null ? null : AuditText.Describe(before), AuditText.Describe(settings));
        var results = await ApplyAsync(
            change, () => SettingOps.OfBrokerAsync(Call, poller.Current.GroupOf(address), address, settings), after: null)
                .ConfigureAwait(false);
        return results.Select(static one => one.Remark).FirstOrDefault(static remark => remark is not null);
    }

    public Task SetWritableAsync(string brokerName, bool mayWrite) => ChangeAsync(
        new(mayWrite ? "Writes resumed" : "Writes stopped", brokerName),
        () => BrokerOps.SetWritableAsync(Call, brokerName, mayWrite).ApplyAsync());

    public Task<SendResult> SendAsync(RocketMQMessage message) =>
        ApplyAsync(new("Message sent", message.Topic), () => MessageOps.SendAsync(Call, message), static sent => sent.MessageId);

    /// <param name="account">The new settings.</param>
    /// <param name="before">The account when the form was opened; null for a new one.</param>
    public Task SaveAccountAsync(CreateAccessConfigRequestHeader account, AclAccountInfo? before = null) =>
        ApplyAsync(
            new("Account saved", account.AccessKey, before is null ? null : AuditText.Describe(before), AuditText.Describe(account)),
            () => AccountOps.SaveAccountAsync(Call, account.AccessKey, isNew: before is null, _ => account)
        );

    public Task DeleteAccountAsync(string accessKey) =>
        ApplyAsync(new("Account deleted", accessKey), () => AccountOps.DeleteAccountAsync(Call, accessKey));

    /// <param name="addresses">The new list.</param>
    /// <param name="before">The list that the page showed.</param>
    public Task SetWhiteAddressesAsync(IReadOnlyCollection<string> addresses, IEnumerable<string>? before = null) => ChangeAllAsync(
        new("Addresses without an account changed", "", before is null ? null : string.Join(", ", before), string.Join(", ", addresses)),
        () => gateway.Admin.Acl.SetWhiteAddressesAsync(addresses));

    public Task SaveUserAsync(UserEdit edit) => ChangeAllAsync(
        new("User saved", edit.User.Username ?? "", edit.Before is { } old ? AuditText.Describe(old) : null, AuditText.Describe(edit)),
        () => edit.SaveAsync(Call));

    public Task DeleteUserAsync(string username) =>
        ApplyAsync(new("User deleted", username), () => AccountOps.DeleteUserAsync(Call, username));

    /// <summary>Stops expecting a broker group. This changes no cluster, so a read-only console allows it.</summary>
    internal void ForgetGroup(string name)
    {
        if (!user.MayChange) throw new NotAllowedException(user.Name);
        gateway.Forget(name);
        Record(new("Broker group forgotten", name));
        poller.PollNow();
    }

    internal Task ApplyAsync<TPlan>(Change change, Func<Task<TPlan>> plan) where TPlan : PlannedChange =>
        ChangeAllAsync(change, () => plan().ApplyAsync());

    /// <summary>Makes a change that reaches all brokers, unless they belong to several clusters.</summary>
    internal Task ChangeAllAsync(Change change, Func<Task> make) => ChangeAsync(change, async () =>
    {
        await Lookup.ClusterAsync(Call, isNeeded: true).ConfigureAwait(false);
        await make().ConfigureAwait(false);
    });

    internal Task<T> ApplyAsync<TEffect, T>(Change change, Func<Task<PlannedChange<TEffect, T>>> plan, Func<T, string?>? after) =>
        ChangeAsync(change, () => plan().ApplyAsync(), after);

    internal async Task ChangeAsync(Change change, Func<Task> make) => await ChangeAsync(change, async () =>
    {
        await make().ConfigureAwait(false);
        return true;
    }).ConfigureAwait(false);

    /// <exception cref="RocketMQException">The console or the user's role allows no changes.</exception>
    public void DemandPermission()
    {
        if (options.ReadOnly) throw new ReadOnlyException();
        if (!user.MayChange) throw new NotAllowedException(user.Name);
    }

    /// <summary>Records a change that consisted of many requests.</summary>
    /// <param name="problem">Why it ended early; null after success.</param>
    public void Record(Change change, string? problem = null) => Add(change, ClusterName, problem);

    /// <summary>Makes a change and records it, or throws when changes aren't allowed.</summary>
    /// <param name="change">What changes.</param>
    /// <param name="make">Makes the change.</param>
    /// <param name="after">Returns the new value when only the result tells it.</param>
    public async Task<T> ChangeAsync<T>(Change change, Func<Task<T>> make, Func<T, string?>? after = null)
    {
        DemandPermission();
        var cluster = ClusterName;
        try
        {
            var result = await make().ConfigureAwait(false);
            if (after is not null) change = change with { After = after(result) };
            Add(change, cluster, null);
            return result;
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            Add(change, cluster, e.Message);
            throw;
        }
        finally
        {
            // Polls after a failure too, because a part of the change may have succeeded.
            poller.PollNow();
        }
    }

    private void Add(Change change, string cluster, string? problem)
    {
        audit.Add(user.Name, cluster, change, problem);
        if (problem is null) Log.Changed(logger, user.Name is { } name ? $"{name}: {change}" : change.ToString());
    }
}
