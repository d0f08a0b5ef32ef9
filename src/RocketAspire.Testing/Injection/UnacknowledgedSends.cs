using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Testing.Injection;

/// <summary>Answers a send like a master without its slave, and doesn't store the message, as if that master had lost its disk.</summary>
/// <remarks>No consumer may see a message that the lost disk has taken.</remarks>
internal sealed class UnacknowledgedSends(FaultPlan plan)
{
    /// <summary>No log reaches this offset, so neither an id nor the end of a transaction can name another message with it.</summary>
    public const long LostOffset = 1L << 62;

    // The broker's id of a message is an address (127.0.0.1:10911) and the offset in its log.
    private static readonly string LostId = string.Create(CultureInfo.InvariantCulture, $"7F00000100002A9F{LostOffset:X16}");

    /// <summary>
    /// False for a one-way send, which gets no answer, for a send without WAIT, which brokers always acknowledge, and for a request or
    /// reply, whose loss the requester notices.
    /// </summary>
    public static bool IsExpectedFor(RemotingCommand request, MessageRecord record) =>
        !request.IsOneway
        && MessageProperties.Get(record.Properties.Span, MessageProperties.Wait) != "false"
        && MessageProperties.Get(record.Properties.Span, MessageProperties.ReplyToClient) is null;

    /// <summary>Returns null when no fault hits the request. All messages of one request share its answer.</summary>
    public RemotingCommand? Answer(
        RemotingCommand request, SendMessageRequestHeader header, List<(MessageRecord Record, TrackedMessage Message)> sent)
    {
        if (!sent.TrueForAll(one => IsExpectedFor(request, one.Record))) return null;
        var faults = sent.ConvertAll(one => plan.Take(FaultKind.UnacknowledgedSend, one.Message, one.Record));
        if (faults.TrueForAll(static fault => fault is null)) return null;
        foreach (var ((_, message), fault) in sent.Zip(faults))
        {
            if (fault is null) plan.Ledger.Note(message, "the send isn't acknowledged, and it is lost with another message of its request");
            else plan.Fire(fault, "the broker answers SlaveNotAvailable, and then loses it");
        }

        var answer = request.CreateResponse(ResponseCode.SlaveNotAvailable);
        answer.ExtFields.Add("msgId", string.Join(',', sent.Select(static _ => LostId)));
        answer.ExtFields.Add("queueId", Math.Max(0, header.QueueId));
        answer.ExtFields.Add("queueOffset", LostOffset);
        return answer;
    }
}
