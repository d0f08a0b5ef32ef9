namespace RocketAspire.Broker.AclV2;

/// <summary>A change of users or policies that isn't taken, in Apache's words: the remark of the NO_PERMISSION that answers it.</summary>
internal sealed class AclV2Exception(string message) : Exception(message);
