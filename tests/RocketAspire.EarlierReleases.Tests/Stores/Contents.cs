namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Names of what the stores hold, the same in each broker group; README.md lists it.</summary>
internal static class Contents
{
    public const string Ready = "Ready";
    public const string Orders = "Orders";
    public const string Documents = "Documents";
    public const string Meters = "Meters";
    public const string Reminders = "Reminders";
    public const string Jobs = "Jobs";
    public const string Deleted = "Deleted";
    public const string MadeAgain = "MadeAgain";
    public const string Workers = "workers";
    public const string Poppers = "poppers";
    public const string Payers = "payers";
    public const string KeyValueSpace = "ORDER_TOPIC_CONFIG";

    /// <summary>Becomes due once, in the recording's own time.</summary>
    public const string Due = "due at once";

    /// <summary>Became due while the store was at rest.</summary>
    public const string DueMeanwhile = "due meanwhile";

    /// <summary>Isn't due before 2080.</summary>
    public const string NotDue = "not due";

    public const string Open = "open";
    public const string Committed = "committed";
    public const string RolledBack = "rolled back";

    /// <summary>Popped and acknowledged.</summary>
    public const string Done = "done";

    /// <summary>Popped and not acknowledged, or never popped.</summary>
    public const string Undone = "undone";

    public static DateTimeOffset Far { get; } = new(2080, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Small files, so that there are several of each kind, and nothing that expires.</summary>
    public static IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["mappedFileSizeCommitLog"] = "16000",
        ["maxMessageSize"] = "12000",
        ["mappedFileSizeConsumeQueue"] = "1000",
        ["maxHashSlotNum"] = "50",
        ["maxIndexNum"] = "100",
        ["reviveQueueNum"] = "2",
        ["fileReservedTime"] = "876000",
        ["diskMaxUsedSpaceRatio"] = "95",
        ["messageDelayLevel"] = "1s 2s 2m 20000d 10s",
        ["timerMaxDelaySec"] = "2000000000",
        ["recallMessageEnable"] = "true",
        ["flushConsumerOffsetInterval"] = "200",
        ["flushDelayOffsetInterval"] = "200",
        ["transactionTimeOut"] = "1000",
        ["transactionCheckInterval"] = "600000",
        // Keeps users without asking for them.
        ["authenticationMetadataProvider"] = "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider",
    };

    /// <param name="hasLmq">Adds the two settings with which Apache's broker keeps its offsets in another file.</param>
    public static IEnumerable<KeyValuePair<string, string>> SettingsOf(bool hasLmq) =>
        hasLmq ? Settings.Concat([new("enableLmq", "true"), new("enableMultiDispatch", "true")]) : Settings;

    /// <summary>Transactions choose their queue themselves, so each group has a topic for them.</summary>
    public static string Payments(string broker) => "Payments-" + broker;
}
