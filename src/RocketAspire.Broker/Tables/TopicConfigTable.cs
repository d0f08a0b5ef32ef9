using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Tables;

/// <summary>The topics of this broker: how many queues, which permissions. Written to config/topics.json.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/topic/TopicConfigManager.java
/// </remarks>
internal sealed class TopicConfigTable : ConfigTable<TopicConfig>
{
    private const int ScheduleQueueCount = 18;
    private const int BenchmarkQueueCount = 1024;

    private readonly HashSet<string> _ownSystemTopics = new(StringComparer.Ordinal);
    private readonly LiveOptions _liveOptions;

    // Under the lock: the names that no request may create, each with the end of its deletion.
    private readonly Dictionary<string, TaskCompletionSource> _deletions = new(StringComparer.Ordinal);

    // Under the lock: deletions whose requests have failed, each with the test of whether its queues are still to go.
    private readonly Dictionary<string, Func<bool>> _unfinished = new(StringComparer.Ordinal);

    public TopicConfigTable(LiveOptions liveOptions, TimeProvider time)
        : base(time)
    {
        _liveOptions = liveOptions;
        AddSystemTopics(liveOptions.Current);
    }

    public override string FileName => "topics.json";

    internal TopicUses Uses { get; } = new();

    /// <summary>A topic that belongs to RocketMQ or to this broker itself: never created, changed or deleted by request.</summary>
    public bool IsSystem(string topic) => TopicNames.IsSystem(topic) || _ownSystemTopics.Contains(topic);

    public SortedSet<string> SystemNames() => new([.. TopicNames.System, .. _ownSystemTopics], StringComparer.Ordinal);

    public TopicConfig? Find(string topic) => Get(topic);

    /// <summary>Keeps the name from being created until <see cref="EndDeletion"/>. False when another deletion has it.</summary>
    internal bool TryBeginDeletion(string topic)
    {
        lock (Gate) return _deletions.TryAdd(topic, new(TaskCreationOptions.RunContinuationsAsynchronously));
    }

    /// <param name="isUnfinished">The name stays reserved for as long as this returns true.</param>
    internal void EndDeletion(string topic, Func<bool>? isUnfinished)
    {
        // Subscribers forget what requests have noted about the topic since its removal.
        RaiseChanged(mayWait: true);
        lock (Gate)
        {
            if (isUnfinished is not null) _unfinished[topic] = isUnfinished;
            if (_deletions.Remove(topic, out var ended)) ended.SetResult();
        }
    }

    internal bool IsBeingDeleted(string topic)
    {
        lock (Gate)
        {
            if (_unfinished.TryGetValue(topic, out var isUnfinished) && isUnfinished()) return true;
            _unfinished.Remove(topic);
            return _deletions.ContainsKey(topic);
        }
    }

    /// <summary>Completes when the deletion that runs now has ended.</summary>
    internal Task DeletionOf(string topic)
    {
        lock (Gate) return _deletions.GetValueOrDefault(topic)?.Task ?? Task.CompletedTask;
    }

    /// <summary>
    /// Creates a topic as a send to an unknown one does: from the template's permissions, with the smaller of both queue counts. Null when
    /// the template or the limit doesn't allow it, or no changes are taken here.
    /// </summary>
    /// <param name="full">The reason when only the limit or a deletion is in the way.</param>
    public TopicConfig? CreateFromTemplate(string topic, string template, int clientQueueNums, int topicSysFlag, out string? full)
    {
        TopicConfig created;
        full = null;
        lock (Gate)
        {
            if (Get(topic) is { } existing) return existing;
            if (IsClosed || Get(template) is not { } config) return null;
            if (template == TopicNames.SystemDefault && !_liveOptions.Current.AutoCreateTopicEnable) return null;
            if ((config.Perm & PermName.Inherit) == 0) return null;
            full = WhyBeingDeleted(topic) ?? WhyFull([topic]);
            if (full is not null) return null;
            var queues = Math.Max(0, Math.Min(clientQueueNums, config.WriteQueueNums));
            created = new TopicConfig
            {
                TopicName = topic,
                ReadQueueNums = queues,
                WriteQueueNums = queues,
                Perm = config.Perm & ~PermName.Inherit,
                TopicSysFlag = topicSysFlag,
                TopicFilterType = config.TopicFilterType,
            };
            Store(created);
        }

        RaiseChanged();
        return created;
    }

    /// <summary>
    /// The topic, created with these numbers if it doesn't exist; for retry and dead letter topics. A node that accepts no changes, or is
    /// deleting that topic, returns what it would have created.
    /// </summary>
    /// <param name="mayWait">For a caller that stores no message there, or commits the table.</param>
    public TopicConfig GetOrCreate(string topic, int queueNums, int perm, int topicSysFlag, bool mayWait = false)
    {
        if (Get(topic) is { } known) return known;
        TopicConfig created;
        lock (Gate)
        {
            if (Get(topic) is { } existing) return existing;
            created = new TopicConfig
            {
                TopicName = topic,
                ReadQueueNums = queueNums,
                WriteQueueNums = queueNums,
                Perm = perm,
                TopicSysFlag = topicSysFlag,
            };
            if (IsClosed || IsBeingDeleted(topic)) return created;
            Store(created);
        }

        RaiseChanged(mayWait);
        return created;
    }

    /// <summary>Creates or replaces, all in one change and beyond the limit too; nothing where no changes are taken.</summary>
    public void Put(params ReadOnlySpan<TopicConfig> configs) => Put([.. configs], isLimited: false);

    /// <summary>As <see cref="Put(ReadOnlySpan{TopicConfig})"/>, for a client: null, or why none of them is allowed.</summary>
    internal string? PutWithinLimit(IReadOnlyList<TopicConfig> configs) => Put(configs, isLimited: true);

    /// <summary>Marks the topics that the name servers list as ordered. Others may be ordered by their own settings.</summary>
    public void ApplyOrderTopics(KvTable ordered)
    {
        lock (Gate)
        {
            if (IsClosed) return;
            var changed = false;
            foreach (var name in ordered.Table.Keys)
            {
                if (Get(name) is not { Order: false } config) continue;
                Set(name, config with { Order = true });
                changed = true;
            }

            if (!changed) return;
            MoveOn();
        }

        RaiseChanged();
    }

    /// <summary>
    /// Raises the version without changing a topic, so that name servers accept a registration after the broker's permission changed.
    /// </summary>
    public void Touch()
    {
        lock (Gate)
        {
            if (IsClosed) return;
            MoveOn();
        }

        RaiseChanged();
    }

    public TopicConfigAndVersion Snapshot()
    {
        lock (Gate)
        {
            var (version, topics) = CopyLocked();
            return new TopicConfigAndVersion { DataVersion = version, TopicConfigTable = topics };
        }
    }

    public override byte[] ToJson() => Snapshot().Encode();

    public override void ReplaceFromJson(ReadOnlySpan<byte> json)
    {
        var other = TopicConfigAndVersion.Decode(json);
        lock (Gate)
        {
            // What this broker needs to run stays, whatever the other side has.
            ReplaceLocked(other.TopicConfigTable, other.DataVersion, IsSystem);
        }

        RaiseChanged();
    }

    private protected override byte[] Encode(TopicConfig config) => config.Encode();

    private protected override TopicConfig Read(FastJsonElement json, string name) => TopicConfig.Read(json, name);

    // A master that waits for its slave takes no send, so only an administrator creates its ordinary topics.
    private protected override TopicConfig Merge(string name, TopicConfig own, TopicConfig copied) =>
        IsCounted(name) ? own with { Attributes = MergeAttributes(own.Attributes, copied.Attributes) } : copied;

    private protected override bool CopyMayWait(string name) => name.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal);

    // The broker needs these to keep messages, so the limit never refuses them.
    private protected override bool IsCounted(string name) =>
        !IsSystem(name)
        && !name.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)
        && !name.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);

    private string? Put(IReadOnlyList<TopicConfig> configs, bool isLimited)
    {
        lock (Gate)
        {
            if (IsClosed) return null;
            if (configs.Select(config => WhyBeingDeleted(config.TopicName)).OfType<string>().FirstOrDefault() is { } busy) return busy;
            if (isLimited && WhyFull(configs.Select(static config => config.TopicName)) is { } full) return full;
            foreach (var config in configs) Set(config.TopicName, config);
            MoveOn();
        }

        RaiseChanged();
        return null;
    }

    internal string? WhyBeingDeleted(string topic) =>
        IsBeingDeleted(topic) ? $"the topic {topic} is being deleted: try again when the deletion has ended" : null;

    private string? WhyFull(IEnumerable<string> names) =>
        _liveOptions.Current.Limits.MaxTopicNum is var limit && !HasRoomFor(names, limit)
            ? $"this broker takes {limit} topics, and maxTopicNum allows no more: delete a topic or raise the setting"
            : null;

    private void Store(TopicConfig config)
    {
        Set(config.TopicName, config);
        MoveOn();
    }

    private void AddSystemTopics(BrokerOptions options)
    {
        const int ReadWrite = PermName.ReadWrite;
        AddSystem(TopicNames.SelfTest, 1, ReadWrite);
        if (options.AutoCreateTopicEnable) AddSystem(TopicNames.SystemDefault, options.DefaultTopicQueueNums, PermName.Inherit | ReadWrite);

        AddSystem(TopicNames.BenchmarkTest, BenchmarkQueueCount, ReadWrite);
        AddSystem(options.ClusterName, TopicConfig.DefaultQueueNums, PermName.Inherit | (options.ClusterTopicEnable ? ReadWrite : 0));
        AddSystem(options.BrokerName, 1, PermName.Inherit | (options.BrokerTopicEnable ? ReadWrite : 0));
        AddSystem(TopicNames.OffsetMoved, 1, ReadWrite);
        AddSystem(TopicNames.Schedule, ScheduleQueueCount, ReadWrite);
        if (options.TimerWheelEnable && options.Rules.HasTimers) AddSystem(TopicNames.Timer, 1, ReadWrite);
        if (options.TraceTopicEnable) AddSystem(options.MsgTraceTopicName, 1, ReadWrite);
        AddSystem(options.ClusterName + "_REPLY_TOPIC", 1, ReadWrite);

        // Readiness sends to it; being here from the start saves each cold start a creation.
        AddSystem(TopicNames.Probe, 1, ReadWrite);
    }

    private void AddSystem(string topic, int queueNums, int perm)
    {
        if (topic != TopicNames.Probe) _ownSystemTopics.Add(topic);
        Provide(topic, new TopicConfig { TopicName = topic, ReadQueueNums = queueNums, WriteQueueNums = queueNums, Perm = perm });
    }
}
