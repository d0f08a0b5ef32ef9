using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Simulation.Clients;

/// <summary>Pops in any order, in order, or from lite topics. Several calls may run at once.</summary>
internal sealed class PopConsumer(World world, Subscription reader) : Consumer(world, reader)
{
    private const string ClientId = "lite-client";

    // In the order of delivery. The model's lock guards it.
    private readonly List<InHand> _hand = [];

    // Receipts that it has used, or whose topic was deleted.
    private readonly List<InHand> _stale = [];

    public string[] LiteTopics { get; set; } = Names.LiteTopics;

    private bool IsOrdered => Reader.Reading != Reading.Pop;

    public override async Task<bool> ReceiveAsync(int most, long invisibleMs)
    {
        if (!World.ReadyTopics.Contains(Reader.Topic) || World.Cluster.Writer is not { } writer) return false;
        var isLite = Reader.Reading == Reading.Lite;
        var answer = isLite ? await PopLiteAsync(most, invisibleMs) : await PopAsync(most, invisibleMs);
        // The answer lacks the messages of a check point whose write has failed, but that check point may have reached the disk.
        Reader.HasLostAnswer |= writer.Device.IsOff;
        if (answer?.Code is ResponseCode.PollingTimeout or ResponseCode.SystemBusy) return false;
        if (answer?.Code != ResponseCode.Success)
        {
            World.History.Add($"{Reader} pops: {Answers.Text(answer)}");
            Reader.HasLostAnswer = true;
            return false;
        }

        var popped = isLite ? Receipts.OfLitePop(answer) : Receipts.OfPop(answer);
        var ids = string.Join(' ', popped.Select(static one => $"m{SentMessage.IdOf(one.Record.Body.Span)}"));
        World.History.Add($"{Reader} pops for {invisibleMs} ms: {ids}");
        lock (World.Model)
        {
            World.Lite.Expire(World.Clock.Elapsed);
            foreach (var (record, receipt) in popped) Take(record, receipt);
        }

        return popped.Count > 0;
    }

    public override async Task AcknowledgeAsync(int most)
    {
        var done = new List<string>();
        // Other groups than ordered ones finish their newest messages first, which leaves gaps.
        while (done.Count < most && TakeFromHand(IsOrdered ? 0 : ^1) is { } held)
        {
            var answer = await AcknowledgeAsync(held);
            done.Add(answer?.Code == ResponseCode.Success ? $"{held.Message}" : $"{held.Message} ({Answers.Text(answer)})");
            lock (World.Model)
            {
                if (held.Message is null) continue;
                var progress = Reader[held.Message];
                progress.IsDone |= answer?.Code is null or ResponseCode.Success or ResponseCode.ServiceNotAvailable
                    || World.Cluster.HasLostPower;
                progress.IsRewound = false;
                if (answer?.Code != ResponseCode.Success || World.Clock.Now >= held.Until) Excuse(held.Message);
            }
        }

        if (done.Count > 0) World.History.Add($"{Reader} acknowledges {string.Join(' ', done)}");
    }

    public async Task ChangeInvisibleTimeAsync(long invisibleMs)
    {
        if (TakeFromHand(0) is not { } held) return;
        var answer = await ChangeAsync(held, invisibleMs);
        World.History.Add($"{Reader} makes {held.Message} invisible for {invisibleMs} ms: {Answers.Text(answer)}");
        if (held.Message is null) return;
        // An ordered queue returns its messages in hand together.
        if (answer?.Code != ResponseCode.Success || World.Clock.Now >= held.Until || IsOrdered) Excuse(held.Message);
        Reader.HasLostAnswer |= answer?.Code != ResponseCode.Success;
        if (answer?.Code != ResponseCode.Success) return;
        var changed = Answers.Header<ChangeInvisibleTimeResponseHeader>(answer);
        var receipt = held.Receipt with
        {
            StartOffset = IsOrdered ? held.Receipt.StartOffset : held.Receipt.QueueOffset,
            PopTime = changed.PopTime,
            InvisibleTime = changed.InvisibleTime,
            ReviveQid = changed.ReviveQid,
        };
        _hand.Insert(0, held with { Receipt = receipt });
        Reader[held.Message].InvisibleUntil = _hand[0].Until;
    }

    public override bool IsBlocked(SentMessage message) =>
        Reader.HasLostAnswer
        || (message.LiteTopic is { } liteTopic && !LiteTopics.Contains(liteTopic))
        || (IsOrdered && World.Model.Of(Reader).Any(other =>
            AreInLine(other, message) && Reader[other] is { WasDelivered: true, IsDone: false, InvisibleUntil: > 0 }));

    public override void Release(int queueId)
    {
        foreach (var message in World.Model.Of(Reader).Where(message => message.QueueId == queueId)) Reader[message].InvisibleUntil = 0;
    }

    public override void OnTopicDeleted()
    {
        _stale.AddRange(_hand);
        _hand.Clear();
        for (var i = 0; i < _stale.Count; i++) _stale[i] = _stale[i] with { Message = null };
        // The traffic during the deletion may hold messages of the new topic, whose ordered queues they block.
        foreach (var message in World.Model.Of(Reader).Where(static message => message.Ban is not null)) Reader[message].InvisibleUntil = 0;
    }

    public override async Task UseStaleAsync(Random random, long invisibleMs)
    {
        // The broker forgets a deletion with the log file that holds it.
        if (World.Plan.HasRetention) _stale.RemoveAll(old => World.Clock.Elapsed - old.TakenAt >= NodeSettings.Retention.TotalMilliseconds);
        if (_stale.Count == 0) return;
        var (held, renews) = (_stale[random.Next(_stale.Count)], random.Next(2) == 0);
        var answer = renews ? await ChangeAsync(held, invisibleMs) : await AcknowledgeAsync(held);
        var what = renews ? $"renews for {invisibleMs} ms" : "acknowledges";
        World.History.Add($"{Reader} {what} {held.Message} with the stale receipt {held.Receipt}: {Answers.Text(answer)}");
        if (held.Message is { } message)
        {
            // The first use of the receipt may have failed.
            Excuse(message);
            Reader[message].IsDone |= !renews;
            Reader[message].IsRewound &= renews;
        }
        else if (renews && !IsOrdered)
        {
            // As on Apache's brokers, a renewal brings back the message that has the receipt's place now.
            foreach (var other in World.Model.Of(Reader)) Reader[other].MayRepeat = true;
        }
    }

    /// <summary>A restart has ended the receipts of lite topics, which only memory holds.</summary>
    public void LoseReceipts()
    {
        foreach (var message in World.Model.Of(Reader).Where(message => Reader[message] is { WasDelivered: true, IsDone: false }))
            Reader[message].MayRepeat = true;
    }

    private bool AreInLine(SentMessage one, SentMessage other) =>
        Reader.Reading == Reading.Lite ? one.LiteTopic == other.LiteTopic : one.QueueId == other.QueueId;

    /// <summary>In an ordered queue, a message that comes again brings those behind it along.</summary>
    private void Excuse(SentMessage message)
    {
        Reader[message].MayRepeat = true;
        foreach (var other in World.Model.Of(Reader).Where(other => IsOrdered && AreInLine(other, message)))
        {
            var progress = Reader[other];
            progress.MayRepeat |= progress is { WasDelivered: true, IsDone: false } || _hand.Exists(held => held.Message == other);
        }
    }

    private void Take(MessageRecord record, PopReceipt receipt)
    {
        var held = new InHand(
            null, receipt, MessageProperties.Get(record.Properties.Span, MessageProperties.LiteTopic), World.Clock.Elapsed);
        var message = World.Model.Delivered(Reader, record, held.Until);
        if (message is { LiteTopic: { } liteTopic, Damage: null } && !LiteTopics.Contains(liteTopic))
            throw new ViolationException(Rule.NothingWrong, $"{Reader} got {message} of {liteTopic}, to which it doesn't subscribe");
        // A duplicate at another place has a receipt of its own.
        _hand.RemoveAll(old => old.Message == message && (IsOrdered
            ? old.Receipt.QueueOffset == receipt.QueueOffset
            : message is not null && !Reader[message].MayRepeat));
        _hand.Add(held with { Message = message, Cuts = World.Model.Cuts });
    }

    private InHand? TakeFromHand(Index index)
    {
        lock (World.Model)
        {
            if (_hand.Count == 0 || World.Cluster.Writer is null) return null;
            var held = _hand[index];
            _hand.RemoveAt(index.GetOffset(_hand.Count));
            _stale.Add(held);
            return held;
        }
    }

    private Task<RemotingCommand?> AcknowledgeAsync(InHand held)
    {
        var header = new AckMessageRequestHeader
        {
            ConsumerGroup = Reader.Group,
            Topic = TopicOf(held.Receipt),
            QueueId = held.Receipt.QueueId,
            ExtraInfo = held.Receipt.ToString(),
            Offset = held.Receipt.QueueOffset,
            LiteTopic = held.LiteTopic,
        };
        return World.Cluster.CallAsync(RequestCode.AckMessage, header.ToExtFields());
    }

    private Task<RemotingCommand?> ChangeAsync(InHand held, long invisibleMs)
    {
        Reader.HasRenewedLost |= !IsOrdered && held.Cuts != World.Model.Cuts;
        var header = new ChangeInvisibleTimeRequestHeader
        {
            ConsumerGroup = Reader.Group,
            Topic = TopicOf(held.Receipt),
            QueueId = held.Receipt.QueueId,
            ExtraInfo = held.Receipt.ToString(),
            Offset = held.Receipt.QueueOffset,
            InvisibleTime = invisibleMs,
            LiteTopic = held.LiteTopic,
        };
        return World.Cluster.CallAsync(RequestCode.ChangeMessageInvisibletime, header.ToExtFields());
    }

    private string TopicOf(PopReceipt receipt) =>
        receipt.Retry == 0 ? Reader.Topic : PopTopics.Retry(Reader.Topic, Reader.Group, v2: receipt.Retry == 2);

    private Task<RemotingCommand?> PopAsync(int most, long invisibleMs)
    {
        var header = new PopMessageRequestHeader
        {
            ConsumerGroup = Reader.Group,
            Topic = Reader.Topic,
            QueueId = -1,
            MaxMsgNums = most,
            InvisibleTime = invisibleMs,
            BornTime = World.Clock.Now,
            Order = IsOrdered,
        };
        return World.Cluster.CallAsync(RequestCode.PopMessage, header.ToExtFields());
    }

    private async Task<RemotingCommand?> PopLiteAsync(int most, long invisibleMs)
    {
        var all = new LiteSubscriptionsBody([new(LiteAction.CompleteAdd, ClientId, Reader.Group, Reader.Topic, LiteTopics, null)]);
        var subscribed = await World.Cluster.CallAsync(RequestCode.LiteSubscriptionCtl, null, all.Encode());
        if (subscribed?.Code != ResponseCode.Success) return subscribed;
        var header = new PopLiteMessageRequestHeader
        {
            ClientId = ClientId,
            ConsumerGroup = Reader.Group,
            Topic = Reader.Topic,
            MaxMsgNum = most,
            InvisibleTime = invisibleMs,
            BornTime = World.Clock.Now,
        };
        return await World.Cluster.CallAsync(RequestCode.PopLiteMessage, header.ToExtFields());
    }

    private sealed record InHand(SentMessage? Message, PopReceipt Receipt, string? LiteTopic, long TakenAt)
    {
        /// <summary><see cref="BrokerModel.Cuts"/> at the pop.</summary>
        public int Cuts { get; init; }

        public long Until => Receipt.PopTime + Receipt.InvisibleTime;
    }
}
