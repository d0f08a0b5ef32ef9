namespace RocketAspire.Protocol.Remoting;

/// <summary>What a broker says about an offset that an operator has reset.</summary>
internal static class OffsetRemarks
{
    /// <summary>The answer to a pull names the new offset. Apache's brokers send the same text.</summary>
    public const string Reset = "OFFSET_RESET";

    /// <summary>
    /// The broker accepts a commit with the success code and doesn't store it, because no client has fetched the reset yet. Apache's
    /// brokers send the same text.
    /// </summary>
    public const string ResetPending = "Offset has been previously reset";
}
