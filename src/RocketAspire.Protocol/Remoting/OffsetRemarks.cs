namespace RocketAspire.Protocol.Remoting;

/// <summary>What a broker says about an offset that it accepts with the success code and doesn't store.</summary>
internal static class OffsetRemarks
{
    /// <summary>No client has fetched an earlier reset of the queue yet. Apache's brokers send the same text.</summary>
    public const string ResetPending = "Offset has been previously reset";
}
