namespace RocketAspire.Client.Consuming;

/// <summary>One connection to a broker in one role. While it lasts, the broker's log only grows.</summary>
/// <param name="Closings">How many earlier connections to this address have ended.</param>
internal readonly record struct NodeConnection(string Address, bool IsMaster, int Closings);
