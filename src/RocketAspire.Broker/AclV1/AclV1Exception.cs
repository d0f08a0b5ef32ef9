namespace RocketAspire.Broker.AclV1;

/// <summary>A rule that can't be read; one line without secrets.</summary>
internal sealed class AclV1Exception(string message) : Exception(message)
{
    /// <summary>The file's content is unknown, so another attempt may succeed.</summary>
    internal bool IsReadFailure { get; init; }
}
