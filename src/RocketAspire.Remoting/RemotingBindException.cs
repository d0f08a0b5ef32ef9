using System.Net;

namespace RocketAspire.Remoting;

/// <summary>A port that the server was told to listen on can't be had.</summary>
internal sealed class RemotingBindException(IPEndPoint endpoint, string reason, Exception? inner = null)
    : Exception($"can't listen on {endpoint}: {reason}", inner)
{
    public string Reason { get; } = reason;
}
