namespace RocketAspire.Raft.Simulation;

internal sealed class InvariantException(string message) : Exception(message);
