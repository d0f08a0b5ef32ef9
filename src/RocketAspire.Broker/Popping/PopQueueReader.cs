using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

internal sealed class PopQueueReader(
    PopLedger ledger, OrderInfoTable orders, PopPositions positions, MessageStore store, LiveOptions liveOptions, BrokerAddress address,
    TimeProvider time)
{
    // The most reads in one go when a filter rejects nearly all messages. The pop continues when it is woken again.
    private const int MaxReads = 64;

    public void PopQueue(PopMessageRequestHeader header, string topic, int queueId, IQueueFilter? filter, PopBatch batch)
    {
        if (batch.IsFull) Pass(topic, queueId, header, batch);
        else if (header.Order) PopOrdered(header, topic, queueId, filter, batch);
        else PopAny(header, topic, queueId, filter, batch);
    }

    public void Pass(string topic, int queueId, PopMessageRequestHeader header, PopBatch batch)
    {
        if (header.Order)
        {
            Look(topic, queueId, positions.OfOrder(header.ConsumerGroup, topic, queueId, header.InitMode), batch);
            return;
        }

        var queue = ledger.Queue(topic, header.ConsumerGroup, queueId);
        lock (queue.Gate) Look(topic, queueId, positions.OfPop(queue, header.InitMode), batch);
    }

    public long EndOf(string topic, int queueId) => store.QueueBounds(topic, queueId).Max;

    private void PopAny(PopMessageRequestHeader header, string topic, int queueId, IQueueFilter? filter, PopBatch batch)
    {
        var options = liveOptions.Current.Pop;
        var queue = ledger.Queue(topic, header.ConsumerGroup, queueId);
        lock (queue.Gate)
        {
            var at = positions.OfPop(queue, header.InitMode);
            if (options.EnablePopMessageThreshold && queue.InFlight > options.PopInflightMessageThreshold)
            {
                Look(topic, queueId, at, batch);
                return;
            }

            var read = Read(
                topic,
                queueId,
                at,
                filter,
                batch,
                corrected => ledger.Begin(queue, corrected),
                passed => ledger.Skip(queue, passed),
                out var start
            );
            if (read.Count > 0)
            {
                var offsets = OffsetsOf(read.Body);
                if (!ledger.TryHandOut(queue, start, offsets, batch.PopTime, header.InvisibleTime, read.NextBeginOffset, out var written))
                {
                    batch.Rest += read.Count;
                    return;
                }

                batch.Written = written;
                batch.Add(topic, queueId, start, offsets, ToBody(header, topic, start, batch, read.Body));
            }

            batch.Rest += Math.Max(0, read.MaxOffset - read.NextBeginOffset);
            batch.SeenEnds += read.MaxOffset;
        }
    }

    private void PopOrdered(PopMessageRequestHeader header, string topic, int queueId, IQueueFilter? filter, PopBatch batch)
    {
        var queue = ledger.Queue(topic, header.ConsumerGroup, queueId);
        lock (queue.Gate)
        {
            var at = positions.OfOrder(header.ConsumerGroup, topic, queueId, header.InitMode);
            // What waits behind messages in hand doesn't count as left, or waiting pops would be woken for nothing.
            if (orders.Blocks(header.AttemptId, topic, header.ConsumerGroup, queueId, batch.PopTime))
            {
                batch.SeenEnds += EndOf(topic, queueId);
                return;
            }

            void Commit(long offset) => positions.Commit(header.ConsumerGroup, topic, queueId, offset);
            var read = Read(topic, queueId, at, filter, batch, Commit, Commit, out var start);
            if (read.Count > 0)
            {
                var offsets = OffsetsOf(read.Body);
                var counts = orders.Take(
                    header.AttemptId, topic, header.ConsumerGroup, queueId, batch.PopTime, header.InvisibleTime, offsets);
                batch.AddOrderCounts(topic, queueId, counts, offsets.Length);
                Commit(start);
                batch.Add(topic, queueId, start, offsets, read.Body);
            }

            batch.Rest += Math.Max(0, read.MaxOffset - read.NextBeginOffset);
            batch.SeenEnds += read.MaxOffset;
        }
    }

    /// <summary>Reads on until something suits or the queue ends.</summary>
    private QueueReadResult Read(
        string topic,
        int queueId,
        long at,
        IQueueFilter? filter,
        PopBatch batch,
        Action<long> correct,
        Action<long> pass,
        out long start
    )
    {
        for (var reads = 1; ; reads++)
        {
            start = at;
            var read = store.ReadQueue(topic, queueId, at, batch.RoomForMessages, batch.RoomForBytes, filter);
            if (read.Count > 0) batch.Begin(time.GetUtcNow().ToUnixTimeMilliseconds());
            if (read.Count > 0 || reads >= MaxReads) return read;
            switch (read.Status)
            {
                case QueueReadStatus.OffsetTooSmall
                or QueueReadStatus.OffsetOverflowBadly
                or QueueReadStatus.OffsetFoundNull when read.NextBeginOffset != at:
                    correct(read.NextBeginOffset);
                    break;
                case QueueReadStatus.NoMatchedMessage or QueueReadStatus.MessageWasRemoving when read.NextBeginOffset > at:
                    pass(read.NextBeginOffset);
                    break;
                default:
                    return read;
            }

            at = read.NextBeginOffset;
        }
    }

    private void Look(string topic, int queueId, long at, PopBatch batch)
    {
        var end = EndOf(topic, queueId);
        batch.Rest += Math.Max(0, end - at);
        batch.SeenEnds += end;
    }

    private static long[] OffsetsOf(ReadOnlyMemory<byte> body)
    {
        var offsets = new List<long>();
        for (
            var rest = body.Span;
            MessageRecordView.Read(rest, rest.Length, out var size, out var view) == RecordStatus.Ok;
            rest = rest[size..]
        )
        {
            offsets.Add(view.QueueOffset);
        }
        return [.. offsets];
    }

    /// <summary>
    /// Gives messages from a retry topic the normal topic's name, which consumers expect. The receipt then says where they are stored.
    /// </summary>
    private ReadOnlyMemory<byte> ToBody(PopMessageRequestHeader header, string topic, long start, PopBatch batch, ReadOnlyMemory<byte> body)
    {
        if (!PopTopics.IsRetry(topic) || topic == header.Topic || liveOptions.Current.Pop.PopResponseReturnActualRetryTopic) return body;
        var records = MessageRecordCodec.DecodeAll(body).ConvertAll(record => Renamed(record, header, topic, start, batch));
        // Without room for its receipt a message keeps the retry topic's name, from which clients make the receipt themselves.
        if (!records.TrueForAll(static record => PropertyRoom.Fits(record.Properties.Span))) return body;
        return MessageRecordCodec.EncodeAll(records);
    }

    private MessageRecord Renamed(MessageRecord record, PopMessageRequestHeader header, string topic, long start, PopBatch batch)
    {
        var receipt = new PopReceipt(
            start,
            batch.PopTime,
            header.InvisibleTime,
            batch.ReviveQid,
            PopInfo.RetryMark(topic),
            address.BrokerName,
            record.QueueId,
            record.QueueOffset
        );
        var properties = MessageProperties.With(record.Properties.Span, MessageProperties.PopCheckPoint, receipt.ToString());
        return record.CopyInPlace(header.Topic, record.QueueId, properties);
    }
}
