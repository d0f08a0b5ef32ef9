using System.Globalization;
using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Learns which services run a group and which send to a topic. Apache's clients and ours put their process id into their own id and into
/// those of their messages. Where neither shows a service, as in a container, each service with a fitting reference counts.
/// </summary>
internal sealed partial class ServiceRoles(SurvivalScope scope, TestedServices services, TestedBrokers brokers)
{
    /// <summary>Clients tell a broker their id every 30 s.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(35);

    /// <summary>Also those that have ended. Null: the system has given the id to two services, one after the other.</summary>
    private readonly Dictionary<int, IResource?> _processes = [];
    private readonly Dictionary<string, string> _clientsByAddress = new(StringComparer.Ordinal);
    private readonly HashSet<(string Group, IResource Service)> _consumers = [];
    private readonly HashSet<(string Topic, IResource Service)> _senders = [];

    /// <summary>The topics with a message of an unknown process: that of a container, of the test or of another program.</summary>
    private readonly HashSet<string> _withStrangers = new(StringComparer.Ordinal);

    /// <summary>Writes "api", or "api or worker".</summary>
    public static string Describe(List<string> senders) =>
        senders.Count == 0 ? "the test or another program" : string.Join(" or ", senders);

    public async Task LearnAsync(OrderTraffic traffic, CancellationToken token)
    {
        foreach (var (id, service) in services.Processes())
        {
            var isReused = _processes.GetValueOrDefault(id, service) != service;
            _processes[id] = isReused ? null : service;
        }

        await traffic.DiscoverAsync(token).ConfigureAwait(false);
        foreach (var group in traffic.Groups)
            _consumers.UnionWith(group.ClientIds.Select(OfClient).OfType<IResource>().Select(service => (group.Name, service)));
        await brokers.AskAsync(ReadProducersAsync, token).ConfigureAwait(false);
        var latest = await traffic.ReadLatestAsync(one => (OfMessage(one), IsOfStranger(one)), token).ConfigureAwait(false);
        foreach (var (topic, (service, isOfStranger)) in latest)
        {
            if (service is not null) _senders.Add((topic, service));
            else if (isOfStranger) _withStrangers.Add(topic);
        }
    }

    /// <summary>Also waits for the heartbeat of a producer whose messages have ids of the application's own.</summary>
    public Task LearnSendersAsync(OrderTraffic traffic, CancellationToken token) => scope.TryUntilAsync(HeartbeatInterval, async () =>
    {
        await LearnAsync(traffic, token).ConfigureAwait(false);
        var unclear = traffic.Topics.Find(topic => !_withStrangers.Contains(topic) && GuessSendersOf(topic).Count > 1);
        if (unclear is null || _processes.Count == 0) return null;
        await Task.Delay(TimeSpan.FromSeconds(1), token).ConfigureAwait(false);
        return unclear;
    }, token);

    /// <summary>Empty when only the test's own process runs the group.</summary>
    public List<IResource> ConsumersOf(ActiveGroup group)
    {
        var known = services.All.FindAll(service => _consumers.Contains((group.Name, service)));
        var runsInTest = group.ClientIds.Any(static id => ProcessOfClient(id) == Environment.ProcessId);
        if (known.Count > 0 || runsInTest) return known;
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
        var hasOtherSender = _withStrangers.Contains(topic) && service is not ContainerResource;
        return !hasOtherSender && SendersOf(topic).SequenceEqual([service]);
    }

    /// <summary>Holds only for a message whose process was running at the last <see cref="LearnAsync"/>, or before.</summary>
    public bool MayHaveSent(IResource service, StoredMessage message) =>
        OfMessage(message) is { } sender ? sender == service : service is ContainerResource || !IsOfStranger(message);

    /// <summary>Null when the id names no process of a service.</summary>
    public IResource? OfClient(string clientId) => ProcessOfClient(clientId) is { } id ? _processes.GetValueOrDefault(id) : null;

    /// <inheritdoc cref="OfClient"/>
    public IResource? OfMessage(StoredMessage message)
    {
        // An application may choose the message's id, and a broker may not have heard the producer's heartbeat yet.
        var client = _clientsByAddress.GetValueOrDefault(message.Record.BornHost.ToString());
        return client is not null && OfClient(client) is { } connected ? connected : AuthorOf(message);
    }

    /// <summary>The service that has made the message's id. Where services share an outbox, the relay of another one may send it.</summary>
    public IResource? AuthorOf(StoredMessage message)
    {
        var lowBits = ProcessOfMessage(message);
        return _processes.FirstOrDefault(process => unchecked((ushort)process.Key) == lowBits).Value;
    }

    private static ushort? ProcessOfMessage(StoredMessage message) => MessageId().Match(message.Id) is { Success: true } match
        ? ushort.Parse(match.Groups[1].ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        : null;

    private static int? ProcessOfClient(string clientId) =>
        ClientId().Match(clientId) is { Success: true } match ? int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex("@([0-9]{1,9})[#@]")]
    private static partial Regex ClientId();

    /// <summary>Two bytes of the process id follow an IP address, or in a gRPC client a version and a MAC address.</summary>
    [GeneratedRegex("^(?:(?:[0-9A-F]{8}|[0-9A-F]{32})(?<1>[0-9A-F]{4})[0-9A-F]{20}|01[0-9A-F]{12}(?<1>[0-9A-F]{4})[0-9A-F]{16})$")]
    private static partial Regex MessageId();

    private async Task<string?> ReadProducersAsync(ClusterReading reading)
    {
        foreach (var master in TestedBrokers.MastersOf(reading))
        {
            var table = await master.Call.Admin.Brokers.GetProducersAsync(master.Address, master.Call.Token).ConfigureAwait(false);
            foreach (var producer in table.Groups.Values.SelectMany(static producers => producers))
                _clientsByAddress[producer.RemoteIp.TrimStart('/')] = producer.ClientId;
        }

        return null;
    }

    private bool IsOfStranger(StoredMessage message) =>
        ProcessOfMessage(message) is { } lowBits && !_processes.Keys.Any(id => unchecked((ushort)id) == lowBits);

    /// <summary>The services that may have sent what no known process has.</summary>
    private List<IResource> GuessSendersOf(string topic)
    {
        if (_withStrangers.Contains(topic)) return Referring([.. services.All.OfType<ContainerResource>()], IsTopic);
        return _senders.Any(sender => sender.Topic == topic) ? [] : Referring(services.All, IsTopic);

        bool IsTopic(IResource target) => target is RocketMQTopicResource declared && declared.TopicName == topic;
    }

    private List<IResource> Referring(List<IResource> candidates, Func<IResource, bool> isTarget)
    {
        var cluster = scope.Cluster.Resource;
        var referring = candidates.FindAll(service => ServiceConnections.ReferencesOf(service, cluster).Any(isTarget));
        return referring.Count > 0 ? referring : candidates;
    }
}
