namespace RocketAspire.Raft;

/// <param name="Term">Its number, rising.</param>
/// <param name="Offset">Where the marker record that opens it begins in the log.</param>
internal readonly record struct TermStart(int Term, long Offset);
