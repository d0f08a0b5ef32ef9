using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>A broker's answer to one message, which may have travelled with others.</summary>
internal readonly struct SendAnswer
{
    private readonly Whole _whole;

    // How many messages stand between the first one of the request and this one.
    private readonly int _place;
    private readonly int _count;

    private SendAnswer(Whole whole, int place, int count) => (_whole, _place, _count) = (whole, place, count);

    public int Code => _whole.Response.Code;

    public string? Remark => _whole.Response.Remark;

    public ExtFields Fields => _whole.Response.ExtFields;

    /// <summary>The broker has stored the message, safely or not.</summary>
    public bool IsStored => Status is not null;

    /// <summary>Null when the broker didn't store the message.</summary>
    public SendStatus? Status => StatusOf(Code);

    public static SendAnswer Of(RemotingCommand answer, MessageQueue queue)
    {
        string? problem = null;
        var header = StatusOf(answer.Code) is not null
            && RequestHeader.TryRead<SendMessageResponseHeader>(answer.ExtFields, out var stored, out problem)
                ? stored
                : null;
        if (header is not null && header.QueueId != queue.QueueId) queue = queue with { QueueId = header.QueueId };
        return new(new(answer, queue, header, problem), 0, 1);
    }

    /// <summary>The answer to one of <paramref name="count"/> messages that travelled together.</summary>
    public SendAnswer For(int place, int count) => new(_whole, place, count);

    /// <summary>
    /// Returns null when the broker didn't store the message. Only a half message gets a transaction's id: brokers of 5.x also name one for
    /// other messages, unless these travelled together.
    /// </summary>
    /// <exception cref="RocketMQResponseException">The broker stored the message, but its response is damaged.</exception>
    public SendResult? ToResult(string address, int requestCode, string id, bool isHalf = false)
    {
        if (StatusOf(Code) is not { } status) return null;
        if (_whole.Header is not { } header) throw new RocketMQResponseException(address, requestCode, Code, _whole.Problem);
        return new SendResult(status, id, OwnId(header.MsgId), _whole.Queue, header.QueueOffset + _place, Remark)
        {
            TransactionId = isHalf ? header.TransactionId : null,
            RecallHandle = header.RecallHandle,
        };
    }

    /// <summary>A broker's ids have one length and commas between them. An answer that names fewer holds for all messages.</summary>
    private string OwnId(string ids)
    {
        var step = ids.IndexOf(',', StringComparison.Ordinal) + 1;
        return step * _count == ids.Length + 1 ? ids.Substring(_place * step, step - 1) : ids;
    }

    public static int CodeOf(SendStatus status) => status switch
    {
        SendStatus.FlushDiskTimeout => ResponseCode.FlushDiskTimeout,
        SendStatus.SlaveNotAvailable => ResponseCode.SlaveNotAvailable,
        SendStatus.FlushSlaveTimeout => ResponseCode.FlushSlaveTimeout,
        _ => ResponseCode.Success,
    };

    private static SendStatus? StatusOf(int code) => code switch
    {
        ResponseCode.Success => SendStatus.Ok,
        ResponseCode.FlushDiskTimeout => SendStatus.FlushDiskTimeout,
        ResponseCode.SlaveNotAvailable => SendStatus.SlaveNotAvailable,
        ResponseCode.FlushSlaveTimeout => SendStatus.FlushSlaveTimeout,
        _ => null,
    };

    /// <summary>What the messages of a request share. <c>Problem</c> tells why the answer to a stored message has no header.</summary>
    private sealed record Whole(RemotingCommand Response, MessageQueue Queue, SendMessageResponseHeader? Header, string? Problem);
}
