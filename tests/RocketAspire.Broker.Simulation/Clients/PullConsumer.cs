using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Simulation.Clients;

/// <summary>Remembers nothing: it asks for its offset before each pull, so that it sees every offset that the broker has wrong.</summary>
internal sealed class PullConsumer(World world, Subscription reader) : Consumer(world, reader)
{
    private readonly List<(int QueueId, long Offset)> _committed = [];

    public override async Task<bool> ReceiveAsync(int most, long invisibleMs)
    {
        var hasMoved = false;
        for (var queueId = 0; queueId < Names.Queues && World.ReadyTopics.Contains(Reader.Topic); queueId++)
            hasMoved |= await PullAsync(queueId, most);
        return hasMoved;
    }

    /// <summary>Another consumer of the group commits an earlier offset, which may be one of a deleted topic.</summary>
    public override async Task UseStaleAsync(Random random, long invisibleMs)
    {
        if (_committed.Count == 0) return;
        var (queueId, offset) = _committed[random.Next(_committed.Count)];
        var queue = new ExtFields { ["topic"] = Reader.Topic, ["queueId"] = $"{queueId}" };
        var end = await World.Cluster.CallAsync(RequestCode.GetMaxOffset, queue);
        // An offset beyond the end would also skip messages that are not sent yet.
        if (end?.Code != ResponseCode.Success || long.Parse(end.ExtFields["offset"]!, null) < offset) return;
        var commit = new UpdateConsumerOffsetRequestHeader(Reader.Group, Reader.Topic, queueId, offset);
        var answer = await World.Cluster.CallAsync(RequestCode.UpdateConsumerOffset, commit.ToExtFields());
        World.History.Add($"{Reader} commits the stale offset {offset} of queue {queueId}: {Answers.Text(answer)}");
        foreach (var message in World.Model.Of(Reader).Where(message => message.QueueId == queueId))
        {
            Reader[message].MayRepeat = true;
            if (message.Kind != SendKind.Plain || message.QueueOffset < offset)
                (Reader[message].IsDone, Reader[message].IsRewound) = (true, false);
        }
    }

    private async Task<bool> PullAsync(int queueId, int most)
    {
        var query = new QueryConsumerOffsetRequestHeader(Reader.Group, Reader.Topic, queueId);
        var known = await World.Cluster.CallAsync(RequestCode.QueryConsumerOffset, query.ToExtFields());
        if (known?.Code is not (ResponseCode.Success or ResponseCode.QueryNotFound)) return false;
        var offset = known.Code == ResponseCode.Success ? long.Parse(known.ExtFields["offset"]!, null) : 0;
        var pull = new PullMessageRequestHeader
        {
            ConsumerGroup = Reader.Group,
            Topic = Reader.Topic,
            QueueId = queueId,
            QueueOffset = offset,
            MaxMsgNums = most,
            Subscription = "*",
            SysFlag = PullSysFlag.Subscription,
        };
        var answer = await World.Cluster.CallAsync(RequestCode.PullMessage, pull.ToExtFields());
        if (answer?.Code is not (ResponseCode.Success or ResponseCode.PullRetryImmediately or ResponseCode.PullOffsetMoved)) return false;
        var next = Answers.Header<PullMessageResponseHeader>(answer).NextBeginOffset;
        var records = MessageRecordCodec.DecodeAll(answer.Body);
        var ids = string.Join(' ', records.Select(static record => $"m{SentMessage.IdOf(record.Body.Span)}"));
        World.History.Add($"{Reader} queue {queueId} from {offset} to {next}: {ids} {(answer.Code == 0 ? "" : answer.Remark)}");
        World.Lite.Expire(World.Clock.Elapsed);
        var messages = records.Select(record => World.Model.Delivered(Reader, record, 0)).OfType<SentMessage>().ToList();
        messages.ForEach(message => Reader[message].IsDone = true);
        if (next != offset) _committed.Add((queueId, next));
        var commit = new UpdateConsumerOffsetRequestHeader(Reader.Group, Reader.Topic, queueId, next);
        var committed = await World.Cluster.CallAsync(RequestCode.UpdateConsumerOffset, commit.ToExtFields());
        if (committed?.Code == ResponseCode.Success) return next != offset;
        World.History.Add($"{Reader} commits {next}: {Answers.Text(committed)}");
        messages.ForEach(message => Reader[message].MayRepeat = true);
        return false;
    }
}
