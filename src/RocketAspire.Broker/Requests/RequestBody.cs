using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Requests;

internal static class RequestBody
{
    internal delegate T Decoder<out T>(ReadOnlySpan<byte> body);

    /// <summary>Null when the body could be read, else the answer, which says what is wrong with it.</summary>
    public static RemotingCommand? Read<T>(this RemotingCommand request, Decoder<T> decode, out T body, int code = ResponseCode.SystemError)
    {
        try
        {
            body = decode(request.Body.Span);
            return null;
        }
        catch (FastJsonException e)
        {
            body = default!;
            return request.CreateResponse(code, "the body can't be read: " + e.Message);
        }
    }
}
