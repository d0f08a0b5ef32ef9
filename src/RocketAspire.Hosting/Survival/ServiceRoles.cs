using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Connections;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Learns which services run a group and which send to a topic. Where no process shows that, as in a container, each service with a fitting
/// reference counts.
/// </summary>
internal sealed class ServiceRoles(SurvivalScope scope, TestedServices services, ClientOrigins origins)
{
    /// <summary>A producer of Apache's Java client may tell a broker its id only after 30 s.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(35);

    private readonly HashSet<(string Group, IResource Service)> _consumers = [];
    private readonly HashSet<(string Topic, IResource Service)> _senders = [];

    /// <summary>The senders whose messages have ids that name them.</summary>
    private readonly HashSet<(string Topic, IResource Service)> _authors = [];
    private readonly HashSet<(string Topic, SenderKind Kind)> _kinds = [];

    /// <summary>Writes "api", or "api or worker".</summary>
    public static string Describe(List<string> senders) =>
        senders.Count == 0 ? "the test or another program" : string.Join(" or ", senders);

    public async Task LearnAsync(OrderTraffic traffic, CancellationToken token)
    {
        await origins.LearnAsync(token).ConfigureAwait(false);
        await traffic.DiscoverAsync(token).ConfigureAwait(false);
        foreach (var group in traffic.Groups)
            _consumers.UnionWith(group.ClientIds.Select(origins.OfClient).OfType<IResource>().Select(service => (group.Name, service)));
        var latest = await traffic.ReadLatestAsync(one => (origins.KindOf(one), origins.OfMessage(one), origins.AuthorOf(one)), token)
            .ConfigureAwait(false);
        // A heartbeat may have explained them since.
        _kinds.RemoveWhere(static one => one.Kind is SenderKind.Unknown or SenderKind.Unconfirmed);
        foreach (var (topic, (kind, sender, author)) in latest)
        {
            _kinds.Add((topic, kind));
            if (sender is not null) _senders.Add((topic, sender));
            if (author is not null) _authors.Add((topic, author));
        }
    }

    /// <summary>Also waits for the heartbeat of a producer whose messages' ids don't name it.</summary>
    public Task LearnSendersAsync(OrderTraffic traffic, CancellationToken token) => scope.TryUntilAsync(HeartbeatInterval, async () =>
    {
        await LearnAsync(traffic, token).ConfigureAwait(false);
        var unclear = traffic.Topics.Find(NeedsHeartbeat);
        if (unclear is not null) await Task.Delay(TimeSpan.FromSeconds(1), token).ConfigureAwait(false);
        return unclear;
    }, token);

    /// <summary>Empty when only the test's own process runs the group.</summary>
    public List<IResource> ConsumersOf(ActiveGroup group)
    {
        var known = services.All.FindAll(service => _consumers.Contains((group.Name, service)));
        if (known.Count > 0 || group.ClientIds.Any(ClientOrigins.IsOfTest)) return known;
        return Referring(services.All, target => target is RocketMQConsumerGroupResource declared && declared.GroupName == group.Name);
    }

    public HopGroup NameOf(ActiveGroup group) => new(group.Name, group.Topics, ConsumersOf(group).ConvertAll(static one => one.Name));

    /// <summary>Empty when no service sends to the topic, but the test or another program.</summary>
    public List<IResource> SendersOf(string topic) =>
        [.. services.All.Where(service => _senders.Contains((topic, service))).Union(GuessSendersOf(topic))];

    public bool IsSureSender(IResource service, string topic) =>
        _senders.Contains((topic, service)) || GuessSendersOf(topic).SequenceEqual([service]);

    /// <summary>Whether each send to the topic is of this service.</summary>
    public bool IsOnlySender(IResource service, string topic)
    {
        var hasOtherSender = Has(topic, SenderKind.Test) || (HasStranger(topic) && service is not ContainerResource);
        return !hasOtherSender && SendersOf(topic).SequenceEqual([service]);
    }

    /// <inheritdoc cref="ClientOrigins.KindOf"/>
    public bool MayHaveSent(IResource service, string topic, StoredMessage message) => origins.KindOf(message) switch
    {
        SenderKind.Service => origins.OfMessage(message) == service,
        SenderKind.Test => false,
        SenderKind.Stranger => service is ContainerResource,
        _ => !_authors.Contains((topic, service)),
    };

    private bool Has(string topic, SenderKind kind) => _kinds.Contains((topic, kind));

    private bool HasStranger(string topic) => Has(topic, SenderKind.Stranger) || Has(topic, SenderKind.Unconfirmed);

    /// <summary>Whether a heartbeat can still show a service to be a sender. It never shows a container.</summary>
    private bool NeedsHeartbeat(string topic)
    {
        var isUnclear = Has(topic, SenderKind.Unconfirmed) || (Has(topic, SenderKind.Unknown) && GuessSendersOf(topic).Count != 1);
        return isUnclear && services.All.Exists(service => service is not ContainerResource && !_senders.Contains((topic, service)));
    }

    /// <summary>The services that may have sent what no known process has.</summary>
    private List<IResource> GuessSendersOf(string topic)
    {
        if (HasStranger(topic)) return Referring([.. services.All.OfType<ContainerResource>()], IsTopic);
        var lacksSender = Has(topic, SenderKind.Unknown) && !Has(topic, SenderKind.Service);
        return lacksSender ? Referring(services.All, IsTopic) : [];

        bool IsTopic(IResource target) => target is RocketMQTopicResource declared && declared.TopicName == topic;
    }

    private List<IResource> Referring(List<IResource> candidates, Func<IResource, bool> isTarget)
    {
        var cluster = scope.Cluster.Resource;
        var referring = candidates.FindAll(service => ServiceConnections.ReferencesOf(service, cluster).Any(isTarget));
        return referring.Count > 0 ? referring : candidates;
    }
}
