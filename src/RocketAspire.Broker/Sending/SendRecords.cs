using System.Text;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Transactions;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Sending;

/// <summary>Checks a send and turns it into the records to store; after the write it describes them for the producer.</summary>
internal sealed class SendRecords(
    SendCheck check, MessageWriter writer, TimerAdmission timers, BrokerMarks marks, LiteService lite, BrokerAddress address,
    LiveOptions liveOptions)
{
    private const int MaxBatch = 100_000;

    private readonly ReleaseRules _rules = liveOptions.Current.Rules;

    public Refusal? Prepare(
        RemotingConnection connection,
        RemotingCommand request,
        SendMessageRequestHeader header,
        out List<MessageRecord> records,
        out int queueId,
        out bool wait
    )
    {
        records = new(1);
        wait = true;
        if (check.Check(connection, header, out var topic, out queueId) is { } refused) return refused;
        if (request.Body.IsEmpty && _rules.EmptyBodyCode is { } empty) return new(empty, "the message is illegal: it has no body");
        if (header.Batch && _rules.TakesBatchesForRetryTopics)
            return PrepareBatch(connection, request, header, topic, ref queueId, records, out wait) ?? Admit(topic, records);
        if (check.RedirectDeadLetter(header, ref topic, ref queueId, out var isDeadLetter) is { } unknownGroup) return unknownGroup;
        var refusal = header.Batch
            ? PrepareBatch(connection, request, header, topic, ref queueId, records, out wait)
            : PrepareOne(connection, request, header, topic, ref queueId, isDeadLetter, records, out wait);
        return refusal ?? Admit(topic, records);
    }

    public SendMessageResponseHeader Describe(
        SendMessageRequestHeader header, List<MessageRecord> records, int queueId, AppendResult result) =>
        new()
        {
            MsgId = MessageIds(records, result),
            QueueId = queueId,
            QueueOffset = result.QueueOffset,
            TransactionId = TransactionIdOf(header, records),
            RecallHandle = header.Batch ? null : TimerAdmission.RecallHandleOf(records[0], address.BrokerName),
        };

    /// <summary>The checks that single messages and batches share, on the records as they will be stored.</summary>
    private Refusal? Admit(TopicConfig topic, List<MessageRecord> records)
    {
        var maxBodyBytes = liveOptions.Current.Store.MaxMessageSizeBytes;
        foreach (var record in records)
            if (RecordCheck.Check(record, topic, maxBodyBytes) is { } illegal) return illegal;
        if (LiteService.IsParent(topic)) return lite.Admit(topic, records);
        if (!MessageProperties.Find(records[0].Properties.Span, "__LITE_TOPIC"u8).IsEmpty) lite.WarnOfNoParent(topic.TopicName);
        return null;
    }

    private Refusal? PrepareOne(
        RemotingConnection connection, RemotingCommand request, SendMessageRequestHeader header,
        TopicConfig topic, ref int queueId, bool isDeadLetter, List<MessageRecord> records, out bool wait)
    {
        var properties = header.Properties is { Length: > 0 } text ? Encoding.UTF8.GetBytes(text) : [];
        wait = Waits(properties);
        if (_rules.RefusesInnerNum && !MessageProperties.Find(properties, "INNER_NUM"u8).IsEmpty)
            return RecordCheck.Illegal("the property INNER_NUM is reserved");
        if (isDeadLetter && !_rules.DeadLettersAtMaximum)
        {
            properties = _rules.DeadLetterDelay is { } delay
                ? MessageProperties.With(properties, MessageProperties.Delay, delay)
                : MessageProperties.Without(properties, MessageProperties.Delay);
        }

        return Place(connection, header, topic, ref queueId, new BatchMessage(header.Flag, request.Body, properties), records);
    }

    /// <summary>Adds the record of one message, alone or of a batch: in its queue, or where it waits for a time or transaction.</summary>
    private Refusal? Place(
        RemotingConnection connection, SendMessageRequestHeader header, TopicConfig topic, ref int queueId, BatchMessage message,
        List<MessageRecord> records)
    {
        var sent = message.Properties.Span;
        var level = MessageWriter.DelayLevelOf(sent);
        if (level < 0) return new(_rules.WrongDelayCode, "the message is illegal: property DELAY is no number");
        var isTransaction = IsTransaction(sent);
        var isHalf = isTransaction && !(_rules.RetriesLeaveTransactions && IsRetry(header, sent));
        var properties = isHalf ? marks.AddToHalf(sent) : marks.AddTo(sent);
        if (_rules.HasPrioritiesAndLiteTopics) queueId = PriorityQueues.Pick(ref properties, topic, queueId);
        var record = CreateRecord(connection, header, topic, queueId, new(message.Flag, message.Body, properties));
        // Producers set this flag by the property, also on a retry.
        if (isTransaction) record.SysFlag &= ~MessageSysFlag.TransactionRollback;
        if (timers.Check(record, out var timed) is { } wrongTime) return wrongTime;
        if (!isHalf)
        {
            records.Add(level > 0 ? writer.ToPlace(record) : timed);
            return null;
        }

        if (header.Batch) return RecordCheck.Illegal("a batch can't be part of a transaction");
        if (liveOptions.Current.RejectTransactionMessage) return RefuseTransaction();
        check.HalfTopic();
        records.Add(HalfMessages.ToHalf(_rules.AddsTransactionId ? HalfMessages.WithTransactionId(record) : record));
        return null;
    }

    private Refusal? PrepareBatch(
        RemotingConnection connection, RemotingCommand request, SendMessageRequestHeader header,
        TopicConfig topic, ref int queueId, List<MessageRecord> records, out bool wait)
    {
        wait = true;
        if (!_rules.TakesBatchesForRetryTopics && header.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal))
            return RecordCheck.Illegal("a batch can't go to a retry topic");
        if (!BatchMessageCodec.TryDecode(request.Body, MaxBatch, out var messages) || messages.Count == 0)
            return RecordCheck.Illegal("the batch's body can't be split into messages");

        var outer = header.Properties is { Length: > 0 } text ? Encoding.UTF8.GetBytes(text) : [];
        wait = Waits(outer);
        if (_rules.AppendsBatchProperties)
        {
            var batch = CreateRecord(connection, header, topic, queueId, new(header.Flag, request.Body, marks.AddToBatch(outer)));
            return SplitBatch(batch, messages, records);
        }

        foreach (var message in messages)
        {
            wait &= Waits(message.Properties.Span);
            var ownQueueId = queueId;
            if (Place(connection, header, topic, ref ownQueueId, message, records) is { } refusal) return refusal;
            // A batch is stored contiguously in one queue.
            if (records[^1].Topic != topic.TopicName) return RecordCheck.Illegal("a batch can't be delayed");
            if (ownQueueId != records[0].QueueId) return RecordCheck.Illegal("the messages of a batch can't have different priorities");
        }

        queueId = records[0].QueueId;
        return null;
    }

    /// <summary>Checks the batch as one message, as Apache's broker does, and gives each of its messages the batch's properties.</summary>
    private Refusal? SplitBatch(MessageRecord batch, List<BatchMessage> messages, List<MessageRecord> records)
    {
        if (MessageSysFlag.TransactionOf(batch.SysFlag) != MessageSysFlag.TransactionNot)
            return RecordCheck.Illegal("a batch can't be part of a transaction");
        if (MessageWriter.DelayLevelOf(batch.Properties.Span) != 0) return RecordCheck.Illegal("a batch can't be delayed");
        if (liveOptions.Current.Store.MaxMessageSizeBytes is var limit && batch.Body.Length > limit)
            return new(_rules.LargeBatchCode, $"the batch has {batch.Body.Length} bytes, and maxMessageSize is {limit}");
        if (timers.Check(batch, out var placed) is { } wrongTime) return wrongTime;
        if (_rules.LosesTimedBatches && placed.Topic == TopicNames.Timer)
        {
            var marked = MessageProperties.With(placed.Properties.Span, TimerAdmission.LostMark, "true");
            placed = placed.Copy(placed.Topic, placed.QueueId, marked);
        }

        foreach (var message in messages)
        {
            records.Add(new()
            {
                Topic = placed.Topic,
                QueueId = placed.QueueId,
                Flag = message.Flag,
                SysFlag = placed.SysFlag,
                BornTimestamp = placed.BornTimestamp,
                BornHost = placed.BornHost,
                StoreHost = placed.StoreHost,
                ReconsumeTimes = placed.ReconsumeTimes,
                Body = message.Body,
                Properties = BrokerMarks.Join(message.Properties.Span, placed.Properties.Span),
            });
        }

        return null;
    }

    private MessageRecord CreateRecord(
        RemotingConnection connection, SendMessageRequestHeader header, TopicConfig topic, int queueId, BatchMessage message)
    {
        var record = SendParts.Record(connection, header, topic.TopicName, queueId, message, address.Host);
        if (topic.TopicFilterType == "MULTI_TAG") record.SysFlag |= MessageSysFlag.MultiTags;
        return record;
    }

    /// <summary>Whether the producer waits for disk and replicas.</summary>
    private static bool Waits(ReadOnlySpan<byte> properties) =>
        !Ascii.EqualsIgnoreCase(MessageProperties.Find(properties, "WAIT"u8), "false"u8);

    private static bool IsTransaction(ReadOnlySpan<byte> properties) =>
        Ascii.EqualsIgnoreCase(MessageProperties.Find(properties, "TRAN_MSG"u8), "true"u8);

    /// <summary>
    /// A consumer's retry of a transactional message is no transaction itself, although old clients leave the property in.
    /// </summary>
    private static bool IsRetry(SendMessageRequestHeader header, ReadOnlySpan<byte> properties) =>
        header.ReconsumeTimes > 0 && MessageWriter.DelayLevelOf(properties) > 0;

    private Refusal RefuseTransaction() =>
        new(ResponseCode.NoPermission, $"the broker[{liveOptions.Current.BrokerIP1}] sending transaction message is forbidden");

    private string? TransactionIdOf(SendMessageRequestHeader header, List<MessageRecord> records)
    {
        if (!_rules.AddsMessageId) return null;
        if (header.Batch && _rules.AppendsBatchProperties)
            return MessageProperties.Get(Encoding.UTF8.GetBytes(header.Properties ?? ""), MessageProperties.UniqKey);
        return records.Count == 1 ? MessageProperties.Get(records[0].Properties.Span, MessageProperties.UniqKey) : null;
    }

    private string MessageIds(List<MessageRecord> records, AppendResult result)
    {
        if (records.Count == 1) return MessageId.Create(address.Host, result.PhysicalOffset);
        var ids = new StringBuilder(records.Count * 33);
        foreach (var record in records)
        {
            if (ids.Length > 0) ids.Append(',');
            ids.Append(MessageId.Create(address.Host, record.PhysicalOffset));
        }

        return ids.ToString();
    }
}
