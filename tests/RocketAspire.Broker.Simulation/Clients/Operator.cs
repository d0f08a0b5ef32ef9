using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Simulation.Clients;

/// <summary>Changes topics, groups and offsets over a connection of its own, in half of the cases under traffic.</summary>
internal sealed class Operator(World world, Producer producer, IReadOnlyList<Consumer> consumers)
{
    private readonly HashSet<string> _toDelete = [];
    private readonly Traffic _traffic = new(world, producer);

    /// <summary>Repeats what the broker has refused so far. Returns whether all topics and groups exist.</summary>
    public async Task<bool> CompleteAsync()
    {
        foreach (var topic in Names.Topics.Except(world.ReadyTopics))
        {
            if (_toDelete.Contains(topic) && !await DeleteAsync(topic, null)) return false;
            if (!await CreateAsync(topic)) return false;
            world.ReadyTopics.Add(topic);
        }

        return true;
    }

    public async Task RecreateTopicAsync(Random random)
    {
        var topic = AnyTopic(random);
        _toDelete.Add(topic);
        await DeleteAsync(topic, random);
        world.ReadyTopics.Remove(topic);
        await CompleteAsync();
    }

    /// <summary>Grows or shrinks a topic. The messages of a removed queue wait until the topic has that queue again.</summary>
    public async Task ResizeAsync(Random random)
    {
        var (topic, queues) = (AnyTopic(random), random.Next(1, Names.Queues + 1));
        if (!world.ReadyTopics.Contains(topic)) return;
        world.History.Add($"{topic} gets {queues} queues");
        world.Queues[topic] = queues;
        var isDone = false;
        await _traffic.DuringAsync(topic, ConsumersOf(topic), random, async () => isDone = await CreateAsync(topic));
        if (!isDone) world.ReadyTopics.Remove(topic);
    }

    /// <summary>The next <see cref="CompleteAsync"/> gives each topic all its queues.</summary>
    public void RestoreQueues()
    {
        world.ReadyTopics.ExceptWith(Names.Topics.Where(topic => world.Queues[topic] < Names.Queues));
        foreach (var topic in Names.Topics) world.Queues[topic] = Names.Queues;
    }

    /// <summary>Deletes a group with or without its offsets, and creates it again, sometimes after its invisible times.</summary>
    public async Task RecreateGroupAsync(Random random)
    {
        var (first, withOffsets) = (consumers[random.Next(consumers.Count)], random.Next(2) == 0);
        var (group, before) = (first.Reader.Group, world.Disturbances);
        List<Consumer> members = [.. consumers.Where(consumer => consumer.Reader.Group == group)];
        var isCertain = false;
        var hadTraffic = await _traffic.DuringAsync(first.Reader.Topic, [first], random, async () =>
        {
            foreach (var member in members) Expect(member, static _ => true, isToStart: withOffsets, isSkipped: false);
            var header = new DeleteSubscriptionGroupRequestHeader(group, withOffsets);
            var answer = await world.Cluster.AdministerAsync(RequestCode.DeleteSubscriptiongroup, header.ToExtFields());
            world.History.Add($"delete the group of {first.Reader} {(withOffsets ? "with" : "without")} offsets: {Answers.Text(answer)}");
            isCertain = IsCertain(answer, before);
        });
        foreach (var member in members)
        {
            // A consumer that commits an offset meanwhile creates the group again at that offset.
            if (!isCertain || (hadTraffic && member.Reader.Reading != Reading.Pop))
                Expect(member, static _ => true, isToStart: false, isSkipped: false);
            world.ReadyTopics.Remove(member.Reader.Topic);
        }

        if (random.Next(2) == 0) await world.Cluster.PassAsync(TimeSpan.FromSeconds(25));
        if (isCertain && !hadTraffic && world.Cluster.Writer?.Broker!.Tables.Groups.Peek(group) is not null)
            throw new ViolationException(Rule.NothingWrong, $"the deleted group of {first.Reader} has returned without a consumer");
        await CompleteAsync();
    }

    /// <summary>Sets a group to the start or the end of a queue.</summary>
    public async Task ResetAsync(Random random)
    {
        var consumer = consumers[Math.Max(0, random.Next(-2, consumers.Count))];
        var (reader, queueId, isToStart) = (consumer.Reader, random.Next(Names.Queues), random.Next(2) == 0);
        if (reader.Reading == Reading.Lite || !world.ReadyTopics.Contains(reader.Topic)) return;
        var (before, isCertain) = (world.Disturbances, false);
        bool IsInQueue(SentMessage message) => message.QueueId == queueId;
        var hadTraffic = await _traffic.DuringAsync(reader.Topic, [consumer], random, async () =>
        {
            var queue = new ExtFields { ["topic"] = reader.Topic, ["queueId"] = $"{queueId}" };
            var bound = await world.Cluster.AdministerAsync(isToStart ? RequestCode.GetMinOffset : RequestCode.GetMaxOffset, queue);
            if (bound?.Code != ResponseCode.Success) return;
            var offset = long.Parse(bound.ExtFields["offset"]!, null);
            Expect(consumer, IsInQueue, isToStart, isSkipped: !isToStart);
            var header = new UpdateConsumerOffsetRequestHeader(reader.Group, reader.Topic, queueId, offset);
            var answer = await world.Cluster.AdministerAsync(RequestCode.UpdateConsumerOffset, header.ToExtFields());
            world.History.Add($"reset {reader} queue {queueId} to its {(isToStart ? "start" : "end")}, {offset}: {Answers.Text(answer)}");
            isCertain = IsCertain(answer, before);
        });
        // A consumer that pulls overwrites a reset with its next commit.
        if (!isCertain || (hadTraffic && consumer is PullConsumer)) Expect(consumer, IsInQueue, isToStart: false, isSkipped: false);
        if (isCertain && !hadTraffic) consumer.Release(queueId);
    }

    private static string AnyTopic(Random random) => Names.Topics[Math.Max(0, random.Next(-2, Names.Topics.Length))];

    private List<Consumer> ConsumersOf(string topic) => [.. consumers.Where(consumer => consumer.Reader.Topic == topic)];

    private bool IsCertain(RemotingCommand? answer, int disturbancesBefore) =>
        answer?.Code == ResponseCode.Success && !world.Cluster.IsTroubled && disturbancesBefore == world.Disturbances;

    /// <summary>Called before the request, because consumers may see its effect before the operator sees its answer.</summary>
    private void Expect(Consumer consumer, Func<SentMessage, bool> isConcerned, bool isToStart, bool isSkipped)
    {
        foreach (var message in world.Model.Of(consumer.Reader).Where(isConcerned))
        {
            var progress = consumer.Reader[message];
            progress.MayRepeat = true;
            progress.IsDone |= isSkipped;
            progress.IsRewound = isToStart && message.Kind == SendKind.Plain;
        }
    }

    /// <param name="random">Null: no traffic.</param>
    private async Task<bool> DeleteAsync(string topic, Random? random)
    {
        var earlier = world.Model.Messages.Where(message => message.Topic == topic).ToList();
        RemotingCommand? answer = null;
        world.Model.Deleting(topic);
        // No broker can tell a late commit of the old topic's offset from progress in the new one, so consumers that pull pause.
        await _traffic.DuringAsync(topic, [.. ConsumersOf(topic).OfType<PopConsumer>()], random, async () =>
        {
            var deleting = world.Cluster.AdministerAsync(RequestCode.DeleteTopicInBroker, new ExtFields { ["topic"] = topic });
            // A deployment creates its topics meanwhile.
            if (random?.Next(3) == 0) await CreateAsync(topic);
            answer = await deleting;
        });
        if (answer is not null) world.History.Add($"delete {topic}: {Answers.Text(answer)}");
        world.Model.Deleted(answer?.Code == ResponseCode.Success ? earlier : []);
        if (answer?.Code != ResponseCode.Success) return false;
        world.Lite.Expire(world.Clock.Elapsed);
        foreach (var consumer in ConsumersOf(topic)) consumer.OnTopicDeleted();
        // Pops of one place in one millisecond have the same receipt.
        world.Clock.Advance(TimeSpan.FromMilliseconds(1));
        return _toDelete.Remove(topic);
    }

    private async Task<bool> CreateAsync(string topic)
    {
        var isLite = topic == Names.LiteParent;
        var expiry = world.Plan.HasLiteExpiry ? $",+lite.topic.expiration={LiteLifetimes.Minutes}" : "";
        var header = new CreateTopicRequestHeader
        {
            Topic = topic,
            ReadQueueNums = world.Queues[topic],
            WriteQueueNums = world.Queues[topic],
            Perm = PermName.ReadWrite,
            Attributes = isLite ? "+message.type=LITE" + expiry : null,
        };
        var answer = await world.Cluster.AdministerAsync(RequestCode.UpdateAndCreateTopic, header.ToExtFields());
        foreach (var reader in world.Model.Subscriptions.Where(reader => reader.Topic == topic))
        {
            if (answer?.Code != ResponseCode.Success) break;
            var group = new SubscriptionGroupConfig
            {
                GroupName = reader.Group,
                Attributes = isLite ? new(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = topic } : null,
            };
            answer = await world.Cluster.AdministerAsync(RequestCode.UpdateAndCreateSubscriptiongroup, null, group.Encode());
        }

        if (answer is { Code: not ResponseCode.Success }) world.History.Add($"create {topic}: {Answers.Text(answer)}");
        return answer?.Code == ResponseCode.Success;
    }
}
