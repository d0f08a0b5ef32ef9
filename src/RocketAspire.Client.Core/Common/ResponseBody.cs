using System.Globalization;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Common;

/// <summary>Decodes response bodies. A damaged body counts as an error response.</summary>
internal static class ResponseBody
{
    public delegate T Decoder<out T>(ReadOnlySpan<byte> body);

    /// <summary>Throws unless the response reports success.</summary>
    public static RemotingCommand Demand(this RemotingCommand answer, string address, int requestCode) =>
        answer.Code == ResponseCode.Success
            ? answer
            : throw new RocketMQResponseException(address, requestCode, answer.Code, answer.Remark);

    public static long Offset(string address, int requestCode, RemotingCommand answer) =>
        long.TryParse(answer.ExtFields["offset"], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var offset)
            ? offset
            : throw new RocketMQResponseException(address, requestCode, answer.Code, "the response contains no offset");

    public static T Read<T>(string address, int requestCode, RemotingCommand answer, Decoder<T> decode)
    {
        try
        {
            return decode(answer.Body.Span);
        }
        catch (FastJsonException e)
        {
            throw new RocketMQResponseException(address, requestCode, answer.Code, "the response's body can't be read: " + e.Message);
        }
    }
}
