using System.Collections.Concurrent;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Routing;

/// <param name="Name">The topic, including its namespace.</param>
/// <param name="Queues">The maximum number of queues per master; the broker's template may allow fewer.</param>
/// <param name="MessageType">The attribute <c>message.type</c>; null: none, as when a broker creates the topic for a message.</param>
internal sealed record NewTopic(string Name, int Queues, string? MessageType = null);

/// <summary>
/// Creates a new topic on every master before its first message is sent. The message alone would create it on one master, and sends would
/// fail while that master is absent. An absent master gets the topic when this client next queries the topic's route.
/// </summary>
/// <remarks>
/// The proxy does the same. Other clients create the topic on one master after another. A returning master gets the topic within a minute,
/// if this client is still running.
/// </remarks>
internal sealed class TopicCreator
{
    // When one master has created the topic, the first message waits at most this long for the others.
    private static readonly TimeSpan StragglerTimeout = TimeSpan.FromMilliseconds(500);

    private readonly RocketMQConnection _connection;
    private readonly RouteCache _routes;
    private readonly Dictionary<string, Task<Exception?>> _creating = new(StringComparer.Ordinal);

    // A topic is removed while masters are queried for it.
    private readonly ConcurrentDictionary<string, CreatedTopic> _created = new(StringComparer.Ordinal);

    public TopicCreator(RocketMQConnection connection, RouteCache routes)
    {
        _connection = connection;
        _routes = routes;
        routes.Answered += OnRoute;
    }

    /// <summary>
    /// Creates the topic unless it has a route, and caches its route. Concurrent calls for the same topic share one attempt.
    /// </summary>
    /// <returns>Null when the topic exists, otherwise the reason of the last master.</returns>
    public Task<Exception?> EnsureAsync(NewTopic topic)
    {
        lock (_creating)
        {
            if (_creating.TryGetValue(topic.Name, out var creating)) return creating;
            return _creating[topic.Name] = Failures.Observed(Task.Run(() => CreateAsync(topic)));
        }
    }

    private async Task<Exception?> CreateAsync(NewTopic topic)
    {
        try
        {
            if (await _routes.RefreshAsync(topic.Name, CancellationToken.None).ConfigureAwait(false) is not null) return null;
            var template = await _routes.RefreshAsync(TopicNames.SystemDefault, CancellationToken.None).ConfigureAwait(false);
            if (template is null) return new RocketMQTopicNotFoundException(topic.Name);
            var asked = PlacesOf(template, topic).ConvertAll(place => AskAsync(topic, place));
            if (await FirstAsync(asked).ConfigureAwait(false) is { } reason) return reason;
            var all = Task.WhenAll(asked);
            if (!all.IsCompleted) await Task.WhenAny(all, Task.Delay(StragglerTimeout, _connection.Options.Time)).ConfigureAwait(false);
            Learn(topic, [.. asked.Where(static master => master.IsCompletedSuccessfully).Select(static master => master.Result)]);
            return null;
        }
        finally
        {
            lock (_creating) _creating.Remove(topic.Name);
        }
    }

    /// <summary>Returns null as soon as one master has created the topic, otherwise the last master's reason.</summary>
    private static async Task<Exception?> FirstAsync(List<Task<Answer>> asked)
    {
        Exception? reason = new RocketMQBrokerNotFoundException(null);
        for (var left = asked.ToList(); left.Count > 0 && reason is not null;)
        {
            var master = await Task.WhenAny(left).ConfigureAwait(false);
            left.Remove(master);
            reason = (await master.ConfigureAwait(false)).Reason;
        }

        return reason;
    }

    /// <summary>
    /// Caches the route that the name servers will return soon. Until all brokers have registered the topic, the name servers return a part
    /// of its queues, which would distribute messages of one key over several queues.
    /// </summary>
    private void Learn(NewTopic topic, List<Answer> answers)
    {
        var places = answers.Where(static answer => answer.Reason is null).Select(static answer => answer.Place).ToList();
        _routes.Learn(topic.Name, new()
        {
            QueueDatas = [.. places.Select(static place => place.Queues)],
            BrokerDatas = [.. places.Select(static place => place.Broker)],
        });
        var settled = answers.Where(static answer => answer.IsFinal).Select(static answer => answer.Place.Broker.BrokerName);
        _created[topic.Name] = new(topic, new(settled, StringComparer.Ordinal));
    }

    private void OnRoute(string topic, TopicRouteData? route)
    {
        // Without a route the topic was deleted, or its masters haven't registered it yet. The next route decides.
        if (route is not null && _created.TryRemove(topic, out var created)) _ = CompleteAsync(created);
    }

    /// <summary>Creates the topic on masters that were absent. A master that had the topic and lacks it now has deleted it.</summary>
    private async Task CompleteAsync(CreatedTopic created)
    {
        try
        {
            var template = await _routes.GetAsync(TopicNames.SystemDefault, CancellationToken.None).ConfigureAwait(false);
            foreach (var place in template is null ? [] : PlacesOf(template, created.Topic))
            {
                if (created.Settled.Contains(place.Broker.BrokerName)) continue;
                if ((await AskAsync(created.Topic, place).ConfigureAwait(false)).IsFinal) created.Settled.Add(place.Broker.BrokerName);
            }
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
        {
            // The topic's next route triggers another attempt.
        }

        _created.TryAdd(created.Topic.Name, created);
    }

    private async Task<Answer> AskAsync(NewTopic topic, Place place)
    {
        try
        {
            var creation = topic.MessageType is null ? CreateByMessageAsync(topic, place) : CreateByRequestAsync(topic, place);
            await creation.ConfigureAwait(false);
            return new(place, null);
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
        {
            return new(place, e);
        }
    }

    /// <summary>
    /// Makes a broker create the topic without storing a message. The broker creates a missing topic before it checks the message's queue
    /// number, and refuses a message for a queue that doesn't exist. The request of the admin tools (17) would replace a topic that another
    /// client has just created, would ignore autoCreateTopicEnable=false, and needs an admin account.
    /// </summary>
    private Task CreateByMessageAsync(NewTopic topic, Place place)
    {
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = MessageSender.DefaultGroup,
            Topic = topic.Name,
            DefaultTopicQueueNums = topic.Queues,
            BrokerName = place.Broker.BrokerName,
        };
        return UnstorableMessage.SendAsync(_connection, place.Address, header, CancellationToken.None);
    }

    /// <summary>A message can't specify the topic's type, so this uses the request of the admin tools.</summary>
    private Task CreateByRequestAsync(NewTopic topic, Place place)
    {
        var config = new TopicConfig
        {
            TopicName = topic.Name,
            ReadQueueNums = place.Queues.ReadQueueNums,
            WriteQueueNums = place.Queues.WriteQueueNums,
            Perm = place.Queues.Perm,
            Attributes = new(StringComparer.Ordinal) { [TopicAttributes.MessageType] = topic.MessageType! },
        };
        return new RocketMQAdmin(_connection).Topics.CreateOrUpdateAsync(place.Address, config);
    }

    /// <summary>Returns the writable masters that create topics automatically, with the queues that the topic gets there.</summary>
    private static List<Place> PlacesOf(TopicRouteData template, NewTopic topic)
    {
        var places = new List<Place>();
        foreach (var data in template.QueueDatas)
        {
            var broker = template.BrokerDatas.FirstOrDefault(broker => broker.BrokerName == data.BrokerName);
            if (broker?.MasterAddress is not { } address || (data.Perm & PermName.Write) == 0) continue;
            var (queues, perm) = (Math.Min(topic.Queues, data.WriteQueueNums), data.Perm & ~PermName.Inherit);
            places.Add(new(broker, address, data with { ReadQueueNums = queues, WriteQueueNums = queues, Perm = perm }));
        }

        return places;
    }

    private sealed record Place(BrokerData Broker, string Address, QueueData Queues);

    /// <param name="Reason">Why the master doesn't have the topic; null: it has.</param>
    private sealed record Answer(Place Place, Exception? Reason)
    {
        /// <summary>The master would give the same response again.</summary>
        public bool IsFinal => Reason is null
            or RocketMQResponseException { Code: not (ResponseCode.ServiceNotAvailable or ResponseCode.SystemBusy) };
    }

    /// <summary>A topic that this client created, and the masters that need no further request.</summary>
    private sealed record CreatedTopic(NewTopic Topic, HashSet<string> Settled);
}
