using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Common;

/// <summary>Decodes response bodies. A damaged body counts as an error response.</summary>
internal static class ResponseBody
{
    public delegate T Decoder<out T>(ReadOnlySpan<byte> body);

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
