namespace RocketAspire.Remoting;

/// <summary>Work that a processor combines for all requests that arrived at once. See <see cref="RemotingConnection.Gather{T}"/>.</summary>
internal interface IGatheredWork
{
    /// <summary>
    /// Does the work, when no further request will join. Called once, on the connection's reading thread, and must not block. The answers
    /// that it completes are combined into one write.
    /// </summary>
    void Finish();
}
