using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Simulation.Clients;

/// <summary>Makes the receipts of popped messages from an answer, as Apache's client and proxy do.</summary>
internal static class Receipts
{
    private const string Broker = "broker-a";

    public static List<(MessageRecord Record, PopReceipt Receipt)> OfPop(RemotingCommand answer)
    {
        var header = Answers.Header<PopMessageResponseHeader>(answer);
        var starts = header.StartOffsetInfo!.Split(';').Select(static part => part.Split(' '))
            .ToDictionary(static part => $"{part[0]} {part[1]}", static part => long.Parse(part[2], null));
        return MessageRecordCodec.DecodeAll(answer.Body).ConvertAll(record =>
        {
            if (PopReceipt.Parse(MessageProperties.Get(record.Properties.Span, MessageProperties.PopCheckPoint)) is { } own)
                return (record, own);
            var retry = PopInfo.RetryMark(record.Topic);
            var start = starts[$"{retry} {record.QueueId}"];
            return (record, new PopReceipt(
                start, header.PopTime, header.InvisibleTime, header.ReviveQid, retry, Broker, record.QueueId, record.QueueOffset));
        });
    }

    public static List<(MessageRecord Record, PopReceipt Receipt)> OfLitePop(RemotingCommand answer)
    {
        var header = Answers.Header<PopLiteMessageResponseHeader>(answer);
        return MessageRecordCodec.DecodeAll(answer.Body).ConvertAll(record =>
        {
            var place = long.Parse(MessageProperties.Get(record.Properties.Span, MessageProperties.InnerMultiQueueOffset)!, null);
            return (record, new PopReceipt(0, header.PopTime, header.InvisibleTime, header.ReviveQid, 0, Broker, 0, place));
        });
    }
}
