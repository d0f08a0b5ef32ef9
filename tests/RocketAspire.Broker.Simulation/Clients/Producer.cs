using System.Text;
using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Simulation.Clients;

/// <summary>Sends each message once, and tells the model what the answer means.</summary>
internal sealed class Producer(World world)
{
    private const string Undecided = "its transaction is open";
    private const string RolledBack = "it was rolled back";

    // Properties up to this length leave room for all that a broker adds.
    private const int SafePropertyBytes = 32_000;

    private const string ZeroNote = "a\0b";

    private static readonly string[] Notes = ["", "plain", "订单 №7 🚀", " a b\t\"c\"\\ ", "line\nbreak=;|%", "\u0003\u007f"];

    private static readonly int[] Refusals =
    [
        ResponseCode.SystemBusy, ResponseCode.MessageIllegal, ResponseCode.ServiceNotAvailable, ResponseCode.NoPermission,
        ResponseCode.TopicNotExist, ResponseCode.LmqQuotaExceeded,
    ];

    private readonly List<(SentMessage Message, string Handle)> _recallable = [];
    private readonly List<(SentMessage Message, bool IsCommitted)> _ended = [];

    public Task SendAsync(Random random) => SendAsync([Draw(random, TopicOf(random))], isBatch: false);

    public Task SendToAsync(string topic, Random random) => SendAsync([Draw(random, topic)], isBatch: false);

    public async Task<bool> ProbeAsync(string topic, int queueId)
    {
        var liteTopic = topic == Names.LiteParent ? world.Lite.Living.Keys.FirstOrDefault() ?? Names.LiteTopics[0] : null;
        var message = new SentMessage(world.Model.NextId, topic, queueId, SentMessage.MinBodyBytes)
        {
            LiteTopic = liteTopic,
            SentAt = world.Clock.Elapsed,
        };
        return await SendAsync([message], isBatch: false) is ResponseCode.Success or ResponseCode.LmqQuotaExceeded;
    }

    /// <summary>A message of any kind whose body or properties are at a limit, or just beyond it.</summary>
    public Task SendLargeAsync(Random random)
    {
        var kind = (SendKind)Math.Max(0, random.Next(-3, 3));
        var topic = kind == SendKind.Plain && random.Next(3) == 0 ? Names.LiteParent : TopicOf(random);
        var (bodyBytes, note) = random.Next(3) switch
        {
            0 => (NodeSettings.MaxBodyBytes + random.Next(-1, 2), ""),
            1 => (random.Next(SentMessage.MinBodyBytes, NodeSettings.MaxBodyBytes), ""),
            _ => (100, new string('p', MessageRecordCodec.MaxPropertiesBytes - random.Next(30, 400))),
        };
        return SendAsync([Draw(random, topic, kind, 0, bodyBytes, note)], isBatch: false);
    }

    public Task SendBatchAsync(Random random)
    {
        var topic = random.Next(5) == 0 ? Names.LiteParent : TopicOf(random);
        var queueId = random.Next(Names.Queues);
        var batch = Enumerable.Range(0, random.Next(1, 20)).Select(i => Draw(random, topic, index: i, queueId: queueId));
        return SendAsync([.. batch], isBatch: true);
    }

    public Task SendLiteAsync(Random random) => SendAsync([Draw(random, Names.LiteParent)], isBatch: false);

    public Task SendAsync(Random random, SendKind kind) => SendAsync([Draw(random, TopicOf(random), kind)], isBatch: false);

    public async Task RecallAsync(Random random)
    {
        _recallable.RemoveAll(timed => timed.Message.DueAt < world.Clock.Now || timed.Message.IsOptional);
        if (_recallable.Count == 0) return;
        var (message, handle) = _recallable[random.Next(_recallable.Count)];
        var header = new RecallMessageRequestHeader(message.Topic, handle, Names.Producers);
        var answer = await world.Cluster.CallAsync(RequestCode.RecallMessage, header.ToExtFields());
        world.History.Add($"recall {message}: {Answers.Text(answer)}");
        if (answer?.Code == ResponseCode.IllegalOperation) return;
        message.IsOptional = true;
        // A recall succeeds also when disk or slave are late, and may cross with the delivery in the last second.
        if (answer?.Code == ResponseCode.Success && !world.Cluster.IsTroubled && world.Clock.Now < message.DueAt - 2000)
            (message.Ban, message.IsOverruled) = ("it was recalled", true);
    }

    /// <summary>Decides the oldest open transaction; false when there is none. Sometimes the broker has to ask for the decision.</summary>
    public async Task<bool> EndTransactionAsync(Random random)
    {
        var message = world.Model.Messages.FirstOrDefault(sent => sent.Kind == SendKind.Transactional && !world.Decisions.Has(sent));
        if (message is null) return false;
        var (commits, tells) = (random.Next(3) > 0, random.Next(3) > 0 && message.IsAcknowledged);
        var decision = commits ? MessageSysFlag.TransactionCommit : MessageSysFlag.TransactionRollback;
        if (message.Ban == Undecided) message.Ban = commits ? null : RolledBack;
        world.Decisions.Add(message, decision);
        var answer = tells ? await EndAsync(message, decision) : null;
        world.History.Add($"{(commits ? "commit" : "roll back")} {message}: {(tells ? Answers.Text(answer) : "when asked")}");
        if (message.IsAcknowledged) _ended.Add((message, commits && answer?.Code == ResponseCode.Success && world.Disturbances == 0));
        return true;
    }

    /// <summary>Another instance of the producer ends a decided transaction again, with the same or the opposite decision.</summary>
    public async Task ContradictAsync(Random random)
    {
        if (_ended.Count == 0) return;
        var ((message, isCommitted), commits) = (_ended[random.Next(_ended.Count)], random.Next(2) == 0);
        // A commit delivers a message that was rolled back, as on Apache's brokers. No rollback takes a commit back.
        var becomesOwed = commits && message is { Ban: RolledBack, IsOptional: false };
        if (commits && message.Ban == RolledBack) (message.Ban, message.IsOptional) = (null, true);
        message.IsOptional |= !commits && (!isCommitted || world.Disturbances > 0);
        var answer = await EndAsync(message, commits ? MessageSysFlag.TransactionCommit : MessageSysFlag.TransactionRollback);
        world.History.Add($"{(commits ? "commit" : "roll back")} {message} again: {Answers.Text(answer)}");
        if (becomesOwed && answer?.Code == ResponseCode.Success && world.Disturbances == 0)
            (message.IsOptional, message.IsOverruled) = (false, true);
        // A broker knows only the commits of its own term.
        foreach (var reader in world.Model.Subscriptions) reader[message].MayRepeat |= commits && world.Disturbances > 0;
    }

    /// <summary>Registers the producer, so that the broker can check its transactions.</summary>
    public Task HeartbeatAsync() => world.Cluster.CallAsync(
        RequestCode.HeartBeat, null, new HeartbeatData { ClientId = "producer", Producers = [Names.Producers] }.Encode());

    private Task<RemotingCommand?> EndAsync(SentMessage message, int decision)
    {
        var header = new EndTransactionRequestHeader
        {
            ProducerGroup = Names.Producers,
            TranStateTableOffset = message.QueueOffset,
            CommitLogOffset = message.Position,
            CommitOrRollback = decision,
        };
        return world.Cluster.CallAsync(RequestCode.EndTransaction, header.ToExtFields());
    }

    private string TopicOf(Random random) =>
        world.Plan.HasOneTopic && random.Next(10) > 0 ? Names.PlainTopics[0] : Names.PlainTopics[Math.Max(0, random.Next(-2, 4))];

    private SentMessage Draw(
        Random random, string topic, SendKind kind = SendKind.Plain, int index = 0, int? bodyBytes = null, string? note = null,
        int? queueId = null)
    {
        var delayMs = random.Next(10) switch { 0 => 2 * 3_600_000, < 4 => 5000, _ => random.Next(1000, 90_000) };
        var size = bodyBytes ?? random.Next(SentMessage.MinBodyBytes, 600);
        return new SentMessage(world.Model.NextId + index, topic, queueId ?? random.Next(Names.Queues), size)
        {
            Kind = kind,
            Note = note ?? (random.Next(200) == 0 ? ZeroNote : Notes[random.Next(Notes.Length)]),
            DueAt = kind == SendKind.Timed ? world.Clock.Now + delayMs : 0,
            HasLevel = kind == SendKind.Timed && delayMs == 5000,
            SentAt = world.Clock.Elapsed,
            LiteTopic = topic == Names.LiteParent ? Names.LiteTopics[Math.Max(0, random.Next(-2, Names.LiteTopics.Length))] : null,
            Ban = kind == SendKind.Transactional ? Undecided : null,
        };
    }

    private string PropertiesOf(SentMessage message)
    {
        List<(string Name, string Value)> pairs = [("UNIQ_KEY", message.ToString())];
        if (message.Note.Length > 0) pairs.Add((BrokerModel.NoteProperty, message.Note));
        if (message.LiteTopic is { } liteTopic) pairs.Add((MessageProperties.LiteTopic, liteTopic));
        if (message.Kind == SendKind.Transactional) pairs.AddRange([("TRAN_MSG", "true"), ("PGROUP", Names.Producers)]);
        // The second delay level is 5 s.
        if (message.Kind == SendKind.Timed)
            pairs.Add(message.HasLevel ? ("DELAY", "2") : ("TIMER_DELIVER_MS", $"{message.DueAt}"));
        return string.Concat(pairs.Select(static pair => $"{pair.Name}\u0001{pair.Value}\u0002"));
    }

    private async Task<int?> SendAsync(List<SentMessage> messages, bool isBatch)
    {
        var first = messages[0];
        if (!world.ReadyTopics.Contains(first.Topic)) return null;
        messages.ForEach(world.Model.Sending);
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = Names.Producers,
            Topic = first.Topic,
            // A send creates a deleted topic again, but it can't create a parent of lite topics.
            DefaultTopic = first.LiteTopic is null ? TopicNames.SystemDefault : "none",
            DefaultTopicQueueNums = world.Queues[first.Topic],
            QueueId = first.QueueId,
            BornTimestamp = world.Clock.Now,
            Batch = isBatch,
            SysFlag = first.Kind == SendKind.Transactional ? MessageSysFlag.TransactionPrepared : 0,
            Properties = isBatch ? null : PropertiesOf(first),
        };
        var body = isBatch
            ? BatchMessageCodec.Encode([.. messages.Select(m => new BatchMessage(0, m.Body(), Encoding.UTF8.GetBytes(PropertiesOf(m))))])
            : first.Body();
        var code = isBatch ? RequestCode.SendBatchMessage : RequestCode.SendMessageV2;
        var answer = await world.Cluster.CallAsync(code, header.ToExtFieldsV2(), body);
        var what = isBatch ? $"batch {first} to {messages[^1]}" : $"{first.Kind} {first} {first.LiteTopic}".TrimEnd();
        var due = first.Kind == SendKind.Timed ? $", due in {first.DueAt - world.Clock.Now} ms" : "";
        var size = $"{body.Length} + {first.Note.Length} bytes";
        world.History.Add($"send {what} ({size}{due}) to {first.Topic}/{first.QueueId}: {Answers.Text(answer)}");
        world.Lite.Expire(world.Clock.Elapsed);
        if (answer?.Code == ResponseCode.Success) Accept(messages, answer, body.Length);
        else if (answer is not null) Refuse(messages, answer, body.Length);
        return answer?.Code;
    }

    private void Accept(List<SentMessage> messages, RemotingCommand answer, int bodyBytes)
    {
        if (bodyBytes > NodeSettings.MaxBodyBytes)
            throw new ViolationException(Rule.LimitsHold, $"the broker accepted {messages[0]} with {bodyBytes} bytes");
        var header = Answers.Header<SendMessageResponseHeader>(answer);
        foreach (var (index, id) in header.MsgId.Split(',').Index())
        {
            if (!MessageId.TryParse(id, out _, out var position)) throw new ViolationException(Rule.NothingWrong, $"{id} is no id");
            world.Model.Acknowledged(messages[index], header.QueueOffset + index, position);
            if (messages[index].LiteTopic is not null) world.Lite.Acknowledged(messages[index], world.Clock.Now);
        }

        if (header.RecallHandle is { } handle) _recallable.Add((messages[0], handle));
        if (world is { Disturbances: 0, Plan.HasRetention: false } && world.Lite.Living.Count > NodeSettings.MaxLiteTopics)
            throw new ViolationException(Rule.LimitsHold, $"the broker has accepted {world.Lite.Living.Count} lite topics");
    }

    private void Refuse(List<SentMessage> messages, RemotingCommand answer, int bodyBytes)
    {
        var isLegal = bodyBytes <= NodeSettings.MaxBodyBytes
            && messages.TrueForAll(static message => message.Note.Length <= SafePropertyBytes);
        var isWrong = answer.Code == ResponseCode.MessageIllegal
            ? isLegal
            : answer.Code == ResponseCode.ServiceNotAvailable && world is { Disturbances: 0, Plan.Topology: Topology.Alone };
        if (isWrong) throw new ViolationException(Rule.LimitsHold, $"the broker refused {messages[0]} with {Answers.Text(answer)}");
        if (!Refusals.Contains(answer.Code) || world.Cluster.HasLostPower) return;
        messages.ForEach(message => message.Ban = $"its send was refused with {answer.Code}");
    }
}
