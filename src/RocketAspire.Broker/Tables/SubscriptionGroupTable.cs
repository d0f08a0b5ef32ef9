using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Tables;

/// <summary>The consumer groups' settings. Written to config/subscriptionGroup.json.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/subscription/SubscriptionGroupManager.java
/// </remarks>
internal sealed class SubscriptionGroupTable : ConfigTable<SubscriptionGroupConfig>
{
    private const string SystemPrefix = "CID_RMQ_SYS_";

    // Long enough for the last commits of a deleted group's consumers. One that keeps running creates the group again by its heartbeat.
    private static readonly TimeSpan DeletionMemory = TimeSpan.FromMinutes(10);

    private static readonly string[] SystemGroups =
    [
        GroupNames.Tools, "FILTERSRV_CONSUMER", "SELF_TEST_C_GROUP", "CID_ONS-HTTP-PROXY",
        "CID_ONSAPI_PULL", "CID_ONSAPI_PERMISSION", "CID_ONSAPI_OWNER",
    ];

    private readonly LiveOptions _liveOptions;
    private readonly TimeProvider _time;

    // Under the lock: timestamps of deletions, by name and in their order.
    private readonly Dictionary<string, long> _deletedAt = new(StringComparer.Ordinal);
    private readonly Queue<(string Group, long At)> _deletions = new();

    public SubscriptionGroupTable(LiveOptions liveOptions, TimeProvider time)
        : base(time)
    {
        _liveOptions = liveOptions;
        _time = time;
        AddSystemGroups();
    }

    public override string FileName => "subscriptionGroup.json";

    public static bool IsSystem(string group) => SystemGroups.Contains(group) || group.StartsWith(SystemPrefix, StringComparison.Ordinal);

    /// <summary>
    /// The group's settings. An unknown group is created if the settings allow it; otherwise the result is null. A node that accepts no
    /// changes returns what it would have created. The limit on groups doesn't apply, so that it never costs a retry its message.
    /// </summary>
    public SubscriptionGroupConfig? Find(string group) => Find(group, isLimited: false, out _);

    /// <summary>As <see cref="Find(string)"/>, for a consumer: <paramref name="full"/> is its answer beyond the limit.</summary>
    internal SubscriptionGroupConfig? FindWithinLimit(string group, out Refusal? full) => Find(group, isLimited: true, out full);

    /// <summary>The answer to a consumer of a new group when the limit leaves no room for it; else null.</summary>
    internal Refusal? WhyNoRoom(string group)
    {
        lock (Gate) return WhyFull([group]) is { } full ? new(ResponseCode.SubscriptionGroupNotExist, $"{group} is new: {full}") : null;
    }

    /// <summary>The settings as they stand; nothing is created.</summary>
    public SubscriptionGroupConfig? Peek(string group) => Get(group);

    /// <summary>Whether the group's first consumer will create it, and no group of that name was deleted lately.</summary>
    internal bool IsExpected(string group)
    {
        if (!_liveOptions.Current.AutoCreateSubscriptionGroup) return false;
        lock (Gate) return !_deletedAt.TryGetValue(group, out var at) || _time.GetElapsedTime(at) > DeletionMemory;
    }

    /// <summary>Why these settings can't be put, in Apache's words, or null.</summary>
    public string? WhyNot(SubscriptionGroupConfig config)
    {
        var known = Get(config.GroupName);
        return TopicAttributes.TryChangeGroup(known?.Attributes, config.Attributes ?? [], known is null, out _);
    }

    /// <summary>
    /// Creates or replaces; nothing where no changes are taken. Attributes are changes to those that the group has: wrong ones count for
    /// nothing, see <see cref="WhyNot"/>.
    /// </summary>
    public void Put(SubscriptionGroupConfig config) => Put([config], isLimited: false);

    /// <summary>As <see cref="Put(SubscriptionGroupConfig)"/>, for a client: null, or why the limit allows none of them.</summary>
    internal string? PutWithinLimit(IReadOnlyList<SubscriptionGroupConfig> configs) => Put(configs, isLimited: true);

    public override byte[] ToJson()
    {
        lock (Gate)
        {
            var (version, groups) = CopyLocked();
            return new SubscriptionGroupAndVersion(version, groups).Encode();
        }
    }

    public override void ReplaceFromJson(ReadOnlySpan<byte> json)
    {
        var other = SubscriptionGroupAndVersion.Decode(json);
        lock (Gate)
        {
            ReplaceLocked(other.Groups, other.DataVersion, static _ => false);
            AddSystemGroups();
        }

        RaiseChanged();
    }

    private protected override byte[] Encode(SubscriptionGroupConfig config) => config.Encode();

    private protected override SubscriptionGroupConfig Read(FastJsonElement json, string name) => SubscriptionGroupConfig.Read(json, name);

    // A consumer creates its group with the default settings.
    private protected override SubscriptionGroupConfig Merge(string name, SubscriptionGroupConfig own, SubscriptionGroupConfig copied) =>
        AreEqual(own, new() { GroupName = name }) ? copied : own with { Attributes = MergeAttributes(own.Attributes, copied.Attributes) };

    private protected override void OnRemoved(string name)
    {
        while (_deletions.TryPeek(out var old) && _time.GetElapsedTime(old.At) > DeletionMemory)
        {
            _deletions.Dequeue();
            if (_deletedAt.GetValueOrDefault(old.Group) == old.At) _deletedAt.Remove(old.Group);
        }

        _deletions.Enqueue((name, _deletedAt[name] = _time.GetTimestamp()));
    }

    private protected override bool CopyMayWait(string name) => true;

    private protected override bool IsCounted(string name) => !IsSystem(name);

    private SubscriptionGroupConfig? Find(string group, bool isLimited, out Refusal? full)
    {
        full = null;
        if (Get(group) is { } known) return known;
        if (!_liveOptions.Current.AutoCreateSubscriptionGroup && !group.StartsWith(SystemPrefix, StringComparison.Ordinal)) return null;
        var rules = _liveOptions.Current.Rules;
        if (!rules.CreatesInvalidGroups && rules.WhyInvalidGroup(group) is not null) return null;
        SubscriptionGroupConfig created;
        lock (Gate)
        {
            if (Get(group) is { } other) return other;
            full = isLimited ? WhyNoRoom(group) : null;
            if (full is not null) return null;
            created = new SubscriptionGroupConfig { GroupName = group };
            if (IsClosed) return created;
            Set(group, created);
            MoveOn();
        }

        // The group's next request would create it again.
        RaiseChanged(mayWait: true);
        return created;
    }

    private string? Put(IReadOnlyList<SubscriptionGroupConfig> configs, bool isLimited)
    {
        lock (Gate)
        {
            if (IsClosed) return null;
            if (isLimited && WhyFull(configs.Select(static config => config.GroupName)) is { } full) return full;
            foreach (var config in configs)
            {
                var known = Get(config.GroupName);
                var wrong = TopicAttributes.TryChangeGroup(known?.Attributes, config.Attributes ?? [], known is null, out var attributes);
                Set(config.GroupName, config with { Attributes = wrong is null ? attributes : known?.Attributes });
                MoveOn();
            }
        }

        // The processor of a client's request commits the change.
        RaiseChanged(mayWait: isLimited);
        return null;
    }

    private string? WhyFull(IEnumerable<string> names) =>
        _liveOptions.Current.Limits.MaxSubscriptionGroupNum is var limit && !HasRoomFor(names, limit)
            ? $"this broker takes {limit} consumer groups, and maxSubscriptionGroupNum allows no more: delete a group or raise the setting"
            : null;

    private void AddSystemGroups()
    {
        foreach (var name in SystemGroups)
        {
            if (Get(name) is null) Provide(name, new SubscriptionGroupConfig { GroupName = name });
        }
    }
}
