using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Lag;

/// <summary>What the caller of a <see cref="LagReader"/> already knows about the cluster and the group.</summary>
/// <param name="Masters">The addresses of the masters that answer, by the names of their groups.</param>
/// <param name="Missing">The broker groups that have no such master.</param>
/// <param name="Settings">The group's settings at each broker.</param>
internal sealed record LagSource(
    IReadOnlyDictionary<string, string> Masters,
    IReadOnlyList<string> Missing,
    IReadOnlyList<SubscriptionGroupConfig> Settings,
    DeadLetterStock? DeadLetters)
{
    public UnevenTopics? Uneven { get; init; }

    /// <summary>Whether the observed offsets come from a <see cref="ProgressTable"/> that omits queues of the group.</summary>
    public bool IsShortened { get; init; }

    /// <summary>Whether the group's clients must ask for the order that it declares. Lite topics always arrive in order.</summary>
    public bool NeedsOrderlyClients => Settings.Any(static one => one.ConsumeMessageOrderly && GroupAttributes.LiteTopicOf(one) is null);
}

/// <summary>Collects what explains the backlog of a consumer group. Rates and a handler that hangs show after several readings.</summary>
/// <remarks>One <see cref="AskAsync"/> may run beside the other methods, because it replaces all that it has learned at once.</remarks>
internal sealed class LagReader(string group, TimeProvider time)
{
    private const int MaxMembers = 100;
    private const int MaxQueues = 256;

    /// <summary>The next message of a queue that moves needn't be read at each poll.</summary>
    private static readonly TimeSpan NextInterval = TimeSpan.FromSeconds(10);

    /// <summary>The clients of a group that keeps up are asked only to compare their subscriptions and their order.</summary>
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMinutes(5);

    /// <summary>For this time the rates of brokers and of the trail include what a client consumed before it left.</summary>
    private static readonly TimeSpan RatesLinger = TimeSpan.FromSeconds(90);

    private volatile Facts _facts = new();
    private volatile OffsetTrail _trail = OffsetTrail.Empty;
    private volatile IReadOnlyList<KeyValuePair<MessageQueue, ConsumeOffset>> _offsets = [];
    private volatile bool _isServed;

    public string Group { get; } = group;

    public IReadOnlyDictionary<string, Exception> Gaps => _facts.Gaps;

    /// <summary>Also asks the clients of a group that keeps up, and reads messages and stacks. Stacks stop a Java client briefly.</summary>
    public bool IsDetailed { get; init; }

    /// <summary>The least time between two reports of a client, each of which costs it some work.</summary>
    public TimeSpan MembersInterval { get; init; } = TimeSpan.FromSeconds(10);

    public void Continue(LagReader other) => (_facts, _trail) = (other._facts with { MembersAt = default }, other._trail);

    /// <summary>Takes the group's current offsets. It sends no request.</summary>
    public void Observe(GroupProgress progress)
    {
        _offsets = progress.Queues;
        _isServed = progress.ConsumeTps > 0;
        _trail = _trail.With(time.GetUtcNow(), AllQueues(_facts));
    }

    /// <summary>Asks brokers and clients about the offsets that were observed last.</summary>
    /// <returns>The number of requests.</returns>
    public async Task<int> AskAsync(OperationContext call, LagSource source)
    {
        var ask = new LagRequests(call, Group, source.Masters) { Reader = { Uneven = source.Uneven } };
        var facts = WithClients(_facts, await ask.Reader.ClientsAsync(Group).ConfigureAwait(false));
        var omitted = source.IsShortened ? ask.Counted(await ask.Reader.ProgressAsync(Group).ConfigureAwait(false)).Queues : [];
        var parent = Explain(source, facts).LiteParent;
        var unstarted = await ask.MapAsync(NamedTopics(source, facts).Where(topic => topic != parent), ask.UnstartedAsync)
            .ConfigureAwait(false);
        facts = facts with
        {
            Unobserved = [.. omitted, .. unstarted.SelectMany(static queues => queues)],
            Lite = parent is null ? null : await ask.LiteAsync().ConfigureAwait(false),
            Gaps = ask.Gaps,
        };
        facts = await WithEndsAsync(ask, facts, parent).ConfigureAwait(false);
        facts = await WithWaitsAsync(ask, facts).ConfigureAwait(false);
        if (IsDetailed) facts = await WithNextAsync(ask, facts, parent).ConfigureAwait(false);
        _facts = await WithMembersAsync(ask, source, facts).ConfigureAwait(false);
        return ask.Count;
    }

    /// <summary>Combines the last offsets with the last answers. It sends no request.</summary>
    public GroupLag Explain(LagSource source) => Explain(source, _facts);

    public static IReadOnlyList<SubscriptionDifference> DifferencesOf(IEnumerable<GroupClient> members)
    {
        var known = members.Where(static member => member.Info is { Subscriptions.Count: > 0 }).ToList();
        var differences = new List<SubscriptionDifference>();
        var topics = known.SelectMany(static member => member.Info!.Subscriptions).GroupBy(static one => one.Topic);
        foreach (var topic in topics.OrderBy(static one => one.Key, StringComparer.Ordinal))
        {
            var first = topic.First();
            if (topic.Count() == known.Count && topic.All(first.SelectsSame)) continue;
            differences.Add(new(
                topic.Key,
                [
                    .. known.Select(member => KeyValuePair.Create(
                        member.ClientId,
                        member.Info!.Subscriptions.FirstOrDefault(one => one.Topic == topic.Key)?.SubString
                    )),
                ]
            ));
        }

        return differences;
    }

    private Facts WithClients(Facts facts, Gathered<List<ConsumerConnections>> lists)
    {
        var connected = lists.Value.FindAll(static list => list.Connections.Count > 0);
        return facts with
        {
            // A broker that didn't answer may have the only client.
            Clients = FigureReader.Merge(connected) ?? (lists.IsWhole ? new() : null),
            ClientSeenAt = connected.Count > 0 ? time.GetUtcNow() : facts.ClientSeenAt,
            // A client has one connection to each broker, so an id that a broker lists twice belongs to two clients.
            DuplicateIds =
            [
                .. connected.SelectMany(static list => list.Connections.CountBy(static client => client.ClientId))
                    .Where(static same => same.Value > 1).Select(static same => same.Key).Distinct(StringComparer.Ordinal),
            ],
        };
    }

    /// <summary>
    /// An administrator's skip moves offsets too. So a group without listed clients consumes only while brokers deliver messages to it, as
    /// they do for clients that pop through Apache's proxy.
    /// </summary>
    private bool HasNoConsumer(Facts facts) =>
        facts.Clients is { Connections.Count: 0 } && (!_isServed || time.GetUtcNow() - facts.ClientSeenAt < RatesLinger);

    private GroupLag Explain(LagSource source, Facts facts)
    {
        var trail = _trail;
        var (arriving, consumed) = trail.Rates;
        if (HasNoConsumer(facts)) consumed = 0;
        List<QueueLag> queues = [.. AllQueues(facts).Select(queue => Describe(queue.Key, queue.Value, facts, trail))];
        return new()
        {
            At = time.GetUtcNow(),
            Settings = source.Settings,
            Missing = [.. source.Missing.Union(facts.Gaps.Keys)],
            DeadLetters = source.DeadLetters,
            Clients = facts.Clients,
            Members = facts.Members,
            DuplicateIds = facts.DuplicateIds,
            Differences = facts.Differences,
            UnorderedClients = source.NeedsOrderlyClients ? facts.Unordered : [],
            Lite = facts.Lite,
            HasOneReport = facts.IsFirstReport && queues.Exists(static queue => queue.Held is { Info.CachedMsgCount: > 0 }),
            HasOffsets = facts.Lite is not null || _offsets.Count > 0 || source.IsShortened,
            ArrivalRate = queues.Count > 0 ? arriving : null,
            ConsumeRate = queues.Count > 0 ? consumed : null,
            Queues = queues,
        };
    }

    private static QueueLag Describe(MessageQueue queue, ConsumeOffset place, Facts facts, OffsetTrail trail)
    {
        var since = trail.NotBefore(queue);
        var isRead = facts.Waits.TryGetValue(queue, out var read) && read.Offset <= place.ConsumerOffset;
        if (queue.QueueId == LiteProgress.AllQueues)
        {
            since = place.LastTimestamp > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(place.LastTimestamp) : null;
        }
        else if (isRead && read.Offset == place.ConsumerOffset)
        {
            since = read.Since;
        }
        else if (isRead || since is not null)
        {
            // The offset has moved on since the broker was asked. The next message is not older than any of these times.
            DateTimeOffset?[] limits = [since, isRead ? read.Since : null, DateTimeOffset.FromUnixTimeMilliseconds(place.LastTimestamp)];
            since = limits.Max();
        }

        var holders = facts.Held.GetValueOrDefault(queue) ?? [];
        return new(queue, place)
        {
            WaitsSince = since,
            Holders = [.. holders.Select(static held => held.ClientId)],
            // A report is outdated when the offset has passed its first message.
            Held = holders.FirstOrDefault(held => held.Info.CachedMsgMinOffset >= place.ConsumerOffset),
            HeldEmpty = holders is [{ Info.CachedMsgCount: 0 } only] ? only : null,
            IsBeyondEnd = place.ConsumerOffset > place.BrokerOffset && facts.BeyondEnd.Contains(queue),
            Next = facts.Next.TryGetValue(queue, out var next) && next.Offset == place.ConsumerOffset ? next.Message : null,
        };
    }

    /// <summary>The topics that the group's clients or settings name, and in which it has no offsets.</summary>
    private IEnumerable<string> NamedTopics(LagSource source, Facts facts) =>
        facts.Clients?.MessageModel == "BROADCASTING"
            ? []
            : (facts.Clients is { Subscriptions.Count: > 0 } clients
                    ? clients.Subscriptions.Select(static one => one.Topic)
                    : source.Settings.SelectMany(static one => one.SubscriptionDataSet ?? []).Select(static one => one.Topic ?? ""))
                .Where(static topic => topic.Length > 0 && !topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal))
                .Except(_offsets.Select(static queue => queue.Key.Topic));

    private IEnumerable<KeyValuePair<MessageQueue, ConsumeOffset>> AllQueues(Facts facts) =>
        _offsets.UnionBy(facts.Unobserved, static queue => queue.Key);

    private List<KeyValuePair<MessageQueue, ConsumeOffset>> Behind(Facts facts) =>
        [.. AllQueues(facts).Where(static queue => queue.Value.ConsumerOffset < queue.Value.BrokerOffset)];

    /// <summary>Apache's brokers read a queue's end before the offset, so a busy group can seem to be beyond it for a moment.</summary>
    private async Task<Facts> WithEndsAsync(LagRequests ask, Facts facts, string? liteParent)
    {
        var suspects = _offsets.Where(queue => queue.Value.ConsumerOffset > queue.Value.BrokerOffset && queue.Key.Topic != liteParent);
        var answers = await ask.MapAsync(suspects.Take(MaxQueues), async queue =>
            (queue.Key, IsBeyond: await ask.EndAsync(queue.Key).ConfigureAwait(false) < queue.Value.ConsumerOffset)).ConfigureAwait(false);
        return facts with { BeyondEnd = [.. answers.Where(static one => one.IsBeyond).Select(static one => one.Key)] };
    }

    /// <summary>A message's store time doesn't change, so brokers are asked only about topics in which an offset has moved.</summary>
    private async Task<Facts> WithWaitsAsync(LagRequests ask, Facts facts)
    {
        var behind = Behind(facts);
        var waits = behind.Where(queue => facts.Waits.ContainsKey(queue.Key))
            .ToDictionary(static one => one.Key, one => facts.Waits[one.Key]);
        var due = behind
            .Where(static queue => queue.Key.QueueId != LiteProgress.AllQueues)
            .Where(queue => !waits.TryGetValue(queue.Key, out var known) || known.Offset != queue.Value.ConsumerOffset)
            .Select(static queue => (queue.Key.BrokerName, queue.Key.Topic))
            .Distinct()
            .Take(MaxQueues);
        var answers = await ask.MapAsync(due, one => ask.WaitsSinceAsync(one.BrokerName, one.Topic, time.GetUtcNow()))
            .ConfigureAwait(false);
        var times = answers.SelectMany(static answer => answer).DistinctBy(static one => one.Key).ToDictionary();
        foreach (var (queue, place) in behind)
            if (times.TryGetValue(queue, out var since)) waits[queue] = (place.ConsumerOffset, since);
        return facts with { Waits = waits };
    }

    /// <param name="liteParent">The offsets in this topic only stand for a backlog, and point to no message.</param>
    private async Task<Facts> WithNextAsync(LagRequests ask, Facts facts, string? liteParent)
    {
        var now = time.GetUtcNow();
        var behind = Behind(facts).Where(queue => queue.Key.Topic != liteParent)
            .OrderByDescending(static queue => queue.Value.BrokerOffset - queue.Value.ConsumerOffset)
            .Take(MaxQueues);
        var read = await ask.MapAsync(behind, async queue =>
        {
            var at = queue.Value.ConsumerOffset;
            var isKnown = facts.Next.TryGetValue(queue.Key, out var known) && (known.Offset == at || now - known.ReadAt < NextInterval);
            return KeyValuePair.Create(queue.Key, isKnown ? known : (at, now, await ask.NextAsync(queue.Key, at).ConfigureAwait(false)));
        }).ConfigureAwait(false);
        return facts with { Next = read.ToDictionary() };
    }

    /// <summary>A group whose handlers fail has no backlog, but it consumes retries.</summary>
    private bool HasNewRetries(DateTimeOffset now) => _offsets.Any(queue =>
        queue.Key.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)
        && queue.Value.LastTimestamp > (now - CompareInterval).ToUnixTimeMilliseconds());

    private async Task<Facts> WithMembersAsync(LagRequests ask, LagSource source, Facts facts)
    {
        var now = time.GetUtcNow();
        List<string> ids = [.. (facts.Clients?.Connections ?? []).Select(static client => client.ClientId).Take(MaxMembers)];
        var isSame = ids.SequenceEqual(facts.MemberIds);
        var isNeeded = IsDetailed || Explain(source, facts).Delay > QueueLag.ShortDelay / 2 || HasNewRetries(now);
        if (isNeeded && isSame && facts.Members.Count == ids.Count && now - facts.MembersAt < MembersInterval) return facts;
        var canDisagree = ids.Count >= (source.NeedsOrderlyClients ? 1 : 2);
        if (!isNeeded && (!canDisagree || (isSame && now - facts.MembersAt < CompareInterval)))
        {
            var kept = isSame ? facts : facts with { MemberIds = [], Differences = [], Unordered = [] };
            return kept with { Members = [], Held = [] };
        }

        var places = AllQueues(facts).ToDictionary();
        var members = await ask.MapAsync(ids, id => ask.MemberAsync(id, withStacks: false)).ConfigureAwait(false);
        var held = members.SelectMany(member => (member.Info?.Queues ?? []).Select(queue => (queue.Key, Held: Hold(member, queue))))
            .GroupBy(static one => one.Key, static one => one.Held)
            .ToDictionary(static same => same.Key, static same => same.ToArray());
        var next = facts with
        {
            MemberIds = ids,
            Members = members,
            MembersAt = now,
            IsFirstReport = facts.Held.Count == 0,
            Held = held,
            Differences = DifferencesOf(members),
            Unordered = [.. members.Where(static member => member.IgnoresOrder).Select(static member => member.ClientId)],
        };
        if (!IsDetailed) return next;
        var stuck = Explain(source, next).Queues.Where(queue => queue.Stuck(now) is not null)
            .Select(static one => one.Held!.ClientId).ToList();
        return next with
        {
            Members = await ask.MapAsync(members, async member => stuck.Contains(member.ClientId)
                ? member with { Handlers = (await ask.MemberAsync(member.ClientId, withStacks: true).ConfigureAwait(false)).Handlers }
                : member).ConfigureAwait(false),
        };

        HeldQueue Hold(GroupClient member, KeyValuePair<MessageQueue, ProcessQueueInfo> queue)
        {
            var handlerMs = member.Info!.Status.GetValueOrDefault(queue.Key.Topic)?.ConsumeRT is > 0 and < int.MaxValue and var ms ? ms : 0;
            var report = new HeldQueue(member.ClientId, queue.Value, now, now, TimeSpan.FromMilliseconds(handlerMs))
            {
                Offset = places.GetValueOrDefault(queue.Key)?.ConsumerOffset ?? -1,
                IsHeldUpByFailures = member.IsHeldUpByFailures(queue.Key.Topic),
            };
            return report with { Since = facts.Held.GetValueOrDefault(queue.Key)?.FirstOrDefault(report.Repeats)?.Since ?? now };
        }
    }

    /// <summary>The answers of brokers and clients. An offset tells for which position of the group an answer holds.</summary>
    private sealed record Facts
    {
        public ConsumerConnections? Clients { get; init; }

        /// <summary>When brokers last listed a client.</summary>
        public DateTimeOffset ClientSeenAt { get; init; }

        public IReadOnlyList<string> DuplicateIds { get; init; } = [];

        /// <summary>Queues that a table omits, and those in which the group has no offsets.</summary>
        public IReadOnlyList<KeyValuePair<MessageQueue, ConsumeOffset>> Unobserved { get; init; } = [];

        public IReadOnlyDictionary<string, Exception> Gaps { get; init; } = new Dictionary<string, Exception>();

        public LiteLag? Lite { get; init; }

        public HashSet<MessageQueue> BeyondEnd { get; init; } = [];

        public Dictionary<MessageQueue, (long Offset, DateTimeOffset Since)> Waits { get; init; } = [];

        public Dictionary<MessageQueue, (long Offset, DateTimeOffset ReadAt, NextMessage? Message)> Next { get; init; } = [];

        /// <summary>The clients that were asked at <see cref="MembersAt"/>.</summary>
        public IReadOnlyList<string> MemberIds { get; init; } = [];

        public DateTimeOffset MembersAt { get; init; }

        public bool IsFirstReport { get; init; }

        public IReadOnlyList<GroupClient> Members { get; init; } = [];

        public Dictionary<MessageQueue, HeldQueue[]> Held { get; init; } = [];

        public IReadOnlyList<SubscriptionDifference> Differences { get; init; } = [];

        public IReadOnlyList<string> Unordered { get; init; } = [];
    }
}
