using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Hands messages to one group alone. Clients that pull and clients that pop read different retry topics.</summary>
internal sealed class GroupInbox(OperationContext call, GroupSummary group, ConsumerConnections? clients)
{
    private readonly Dictionary<string, bool?> _popsByTopic = [];
    private bool? _becomesDeadLetter;
    private bool? _hasOrderlyClient;

    private string Name => group.Name;

    /// <exception cref="OperationException">The group doesn't exist, or reads no retry topic.</exception>
    public static async Task<GroupInbox> OpenAsync(OperationContext call, string name)
    {
        var group = await Lookup.GroupAsync(call, name).ConfigureAwait(false);
        var clients = await call.Reader.Groups.GetConnectionsAsync(name, call.Token).ConfigureAwait(false);
        return clients?.MessageModel == "BROADCASTING"
            || group.Configs.Values.Any(static one => GroupAttributes.LiteTopicOf(one) is not null)
            ? throw new OperationException(Refusals.NoRetries, name)
            : new(call, group, clients is { Connections.Count: > 0 } ? clients : null);
    }

    /// <summary>Makes all checks, and returns the function that delivers the message and confirms that.</summary>
    public async Task<Func<Task<SendResult>>> PlanAsync(StoredMessage message, bool isFirst)
    {
        if (!await PopsAsync(message).ConfigureAwait(false))
            return await PlanCopyAsync(message, isFirst, new(call)).ConfigureAwait(false);
        var revival = new PopRevival(call, Name);
        var original = await revival.FindAsync(message).ConfigureAwait(false);
        return async () =>
        {
            await revival.RequestAsync(original).ConfigureAwait(false);
            return (await revival.ConfirmAsync().ConfigureAwait(false))[0];
        };
    }

    /// <summary>Plans a copy in the retry topic that pulling clients read.</summary>
    /// <param name="isFirst">The copy marks a dead letter as resent.</param>
    public async Task<Func<Task<SendResult>>> PlanCopyAsync(StoredMessage message, bool isFirst, RecentRoutes routes)
    {
        if (_becomesDeadLetter ??= await BecomesDeadLetterAsync().ConfigureAwait(false))
            throw new OperationException(Refusals.NoRetries, Name);
        var send = await MessageOps.SendCopyAsync(call, message, TopicNames.Retry(Name), isFirst, routes).ConfigureAwait(false);
        return async () =>
        {
            var sent = await send.ApplyAsync().ConfigureAwait(false);
            if (!MessageId.TryParse(sent.OffsetMessageId, out _, out var offset)) return sent;
            // The broker answers with success also when it makes the copy a dead letter, and a client may have locked its queues meanwhile.
            var master = Lookup.MasterOf(await routes.OfAsync(TopicNames.Retry(Name)).ConfigureAwait(false), sent.Queue.BrokerName);
            var stored = await call.Admin.Messages.GetAtAsync(master, offset, call.Token).ConfigureAwait(false);
            return stored?.Topic == TopicNames.Dlq(Name) ? throw new OperationException(Refusals.NoRetries, Name) : sent;
        };
    }

    /// <summary>Whether the group is declared as ordered, or its client consumes in order, or no client is connected to tell.</summary>
    public async Task<bool> MayBeOrderedAsync() => clients is null
        || group.Configs.Values.Any(static one => one.ConsumeMessageOrderly) || await HasOrderlyClientAsync().ConfigureAwait(false);

    /// <summary>Whether the group's clients pop the message's topic.</summary>
    /// <exception cref="OperationException">Nothing shows it, or the clients read no retry topic.</exception>
    public async Task<bool> PopsAsync(StoredMessage message)
    {
        var topic = message.OriginalTopic;
        if (!_popsByTopic.TryGetValue(topic, out var pops)) _popsByTopic[topic] = pops = await ReadPopsAsync(topic).ConfigureAwait(false);
        if (clients is null && message.DeadLetterGroup == Name)
        {
            // A dead letter of a popping group has passed its retry topic, unless the group has no retries.
            if (message.Received.Property(MessageProperties.FirstPopTime) is not null) pops = true;
            else if (group.Configs.Values.All(static one => one is { RetryMaxTimes: > 0, ConsumeMessageOrderly: false })) pops ??= false;
        }

        return pops switch
        {
            null => throw new OperationException(Refusals.UnknownClients, Name),
            true when group.Configs.Values.Any(static one => one.ConsumeMessageOrderly) =>
                throw new OperationException(Refusals.NoRetries, Name),
            _ => pops.Value,
        };
    }

    /// <summary>
    /// Brokers of 4.9 make a copy a dead letter when the group has no retries, later ones while a client consumes in order.
    /// </summary>
    private async Task<bool> BecomesDeadLetterAsync()
    {
        var master = (await Lookup.MastersAsync(call, []).ConfigureAwait(false))[0];
        return (await BrokerRelease.OfAsync(call, master).ConfigureAwait(false)).Is50
            ? await HasOrderlyClientAsync().ConfigureAwait(false)
            : group.Configs.Values.Any(static one => one.RetryMaxTimes == 0);
    }

    private async Task<bool> HasOrderlyClientAsync() =>
        _hasOrderlyClient ??= await ClientSettingAsync("PROP_CONSUMEORDERLY").ConfigureAwait(false) == "true";

    private async Task<bool?> ReadPopsAsync(string topic)
    {
        // The proxy reports its popping clients with the types of pulling ones, but without this subscription.
        var retry = TopicNames.Retry(Name);
        if (clients?.Subscriptions.Any(one => one.Topic == retry) == true) return false;
        var master = (await Lookup.MastersAsync(call, []).ConfigureAwait(false))[0];
        var hasPop = (await BrokerRelease.OfAsync(call, master).ConfigureAwait(false)).Is50;
        // Clients that poll their queues read no retry topic.
        if (clients is not null)
        {
            return hasPop && !await PollsAsync().ConfigureAwait(false) ? true : throw new OperationException(Refusals.NoRetries, Name);
        }

        if (!hasPop) return false;
        var topics = (await call.Reader.Groups.GetProgressAsync(Name, null, call.Token).ConfigureAwait(false)).Queues
            .Select(static one => one.Key.Topic).ToHashSet();
        return topics.Contains(retry) ? false
            : topics.Overlaps([PopTopics.StoredRetry(topic, Name, v2: false), PopTopics.StoredRetry(topic, Name, v2: true)]) ? true
            : null;
    }

    /// <summary>The proxy's simple consumers have the same type as polling clients, but only those report that type themselves.</summary>
    private async Task<bool> PollsAsync() =>
        clients!.ConsumeType == "CONSUME_ACTIVELY" && await ClientSettingAsync("PROP_CONSUME_TYPE").ConfigureAwait(false) is not null;

    /// <summary>Returns a value from the report of the first client; null when it has none or doesn't answer.</summary>
    private async Task<string?> ClientSettingAsync(string name)
    {
        if (clients is null) return null;
        try
        {
            var report = await call.Admin.Groups.GetRunningInfoAsync(Name, clients.Connections[0].ClientId, false, call.Token)
                .ConfigureAwait(false);
            return FastJson.Parse(Encoding.UTF8.GetBytes(report))["properties"][name].AsString();
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e) || e is FastJsonException)
        {
            return null;
        }
    }
}
