using RocketAspire.Client;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>The topics, groups and accounts that the cluster's operator has created, and whether the brokers still have them.</summary>
internal sealed class Catalogue(RocketMQAdmin admin)
{
    public const string Orders = "Orders";
    public const string Payments = "Payments";
    public const int Queues = 4;

    /// <summary>Consumes all the time.</summary>
    public const string PushGroup = "parcels";

    /// <summary>Is stopped with a backlog for most of the time.</summary>
    public const string StoppedGroup = "audit";

    public const string PopGroup = "pickers";

    private static readonly TopicConfig[] Topics =
    [
        new() { TopicName = Orders, ReadQueueNums = Queues, WriteQueueNums = Queues },
        new() { TopicName = Payments, ReadQueueNums = 3, WriteQueueNums = 2 },
        new() { TopicName = "Archive", ReadQueueNums = 1, WriteQueueNums = 1, Perm = PermName.Read },
    ];

    private static readonly SubscriptionGroupConfig[] Groups =
    [
        new() { GroupName = PushGroup },
        new() { GroupName = StoppedGroup, RetryMaxTimes = 5 },
        new() { GroupName = PopGroup },
        new() { GroupName = "paused", ConsumeEnable = false },
    ];

    private static readonly UserInfo User = new("reporter", "secret-of-the-test", UserInfo.Normal, UserInfo.Enable);

    private bool _hasAccount;

    /// <summary>The broker groups that must have all of it.</summary>
    public List<string> Holders { get; } = [];

    public async Task CreateAsync(IEnumerable<string> brokerGroups)
    {
        Holders.AddRange(brokerGroups);
        foreach (var topic in Topics) await admin.Topics.CreateOrUpdateAsync(topic, Holders, Ct);
        foreach (var group in Groups) await admin.Groups.CreateOrUpdateAsync(group, Holders, Ct);
    }

    /// <summary>Creates it on each broker group. RocketMQ 4 has no users.</summary>
    public async Task CreateAccountAsync()
    {
        await admin.Users.CreateAsync(User, Ct);
        _hasAccount = true;
    }

    /// <summary>A drain copies no accounts, so the operator gives the new group its own.</summary>
    public async Task RenewAccountAsync()
    {
        await admin.Users.DeleteAsync(User.Username!, Ct);
        await CreateAccountAsync();
    }

    public async Task<List<string>> DifferencesAsync()
    {
        var brokers = (await admin.GetClusterInfoAsync(Ct)).BrokerAddrTable;
        var (topics, groups) = (await admin.Topics.ListAsync(Ct), await admin.Groups.ListAsync(Ct));
        var differences = new List<string>();
        foreach (var holder in Holders)
        {
            if (brokers.GetValueOrDefault(holder)?.MasterAddress is not { } master) return [$"{holder} has no master"];
            List<string> expected = [.. Topics.Select(Describe), .. Groups.Select(Describe)];
            if (_hasAccount) expected.Add(Describe(User));
            List<string> found =
            [
                .. topics.Where(one => IsOfOperator(one, brokers[holder])).Select(one => one.Configs.GetValueOrDefault(holder))
                    .OfType<TopicConfig>().Select(Describe),
                .. groups.Where(static one => Array.Exists(Groups, group => group.GroupName == one.Name))
                    .Select(one => one.Configs.GetValueOrDefault(holder)).OfType<SubscriptionGroupConfig>().Select(Describe),
                .. _hasAccount ? (await admin.Users.ListAsync(master, null, Ct)).Select(Describe) : [],
            ];
            differences.AddRange(expected.Except(found).Select(one => $"{holder} lacks the {one}"));
            differences.AddRange(found.Except(expected).Select(one => $"{holder} has the {one}"));
        }

        return differences;
    }

    /// <summary>A broker has topics with its own name and with the name of its cluster.</summary>
    private static bool IsOfOperator(TopicSummary topic, BrokerData broker) =>
        topic.Kind is not (TopicKind.System or TopicKind.Retry) && topic.Name != broker.BrokerName
        && !topic.Name.StartsWith(broker.Cluster, StringComparison.Ordinal);

    private static string Describe(TopicConfig topic) =>
        $"topic {topic.TopicName} (queues {topic.ReadQueueNums}/{topic.WriteQueueNums}, permission {topic.Perm})";

    private static string Describe(SubscriptionGroupConfig group) =>
        $"group {group.GroupName} (consumes {group.ConsumeEnable}, {group.RetryMaxTimes} retries, {group.RetryQueueNums} retry queues)";

    private static string Describe(UserInfo user) => $"user {user.Username} ({user.UserType}, {user.UserStatus})";
}
