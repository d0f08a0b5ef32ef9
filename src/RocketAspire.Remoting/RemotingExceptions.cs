using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>No connection to the address could be made.</summary>
public sealed class RemotingConnectException(string address, string reason, Exception? inner = null)
    : Exception($"can't connect to {address}: {reason}", inner)
{
    public string Address { get; } = address;

    /// <summary>A later attempt can succeed.</summary>
    public bool IsTransient => true;
}

/// <summary>The request went out (or waited to go out) and no answer came in time: it may or may not have been done.</summary>
public sealed class RemotingTimeoutException(string address, int code, TimeSpan timeout)
    : Exception($"{address} did not answer request {RemotingTelemetry.RequestName(code)} within {timeout.TotalMilliseconds:0} ms")
{
    public string Address { get; } = address;

    /// <summary>The node may have done what the request asked for, such as storing a message.</summary>
    public bool MayBeStored => true;

    /// <summary>A later attempt can succeed.</summary>
    public bool IsTransient => true;
}

/// <summary>The connection was lost, or closed, before the answer came: the request may or may not have been done.</summary>
public sealed class RemotingSendException(string address, string reason)
    : Exception($"the connection to {address} is gone: {reason}")
{
    public string Address { get; } = address;

    /// <summary>The node may have done what the request asked for, such as storing a message.</summary>
    public bool MayBeStored => true;

    /// <summary>A later attempt can succeed.</summary>
    public bool IsTransient => true;
}
