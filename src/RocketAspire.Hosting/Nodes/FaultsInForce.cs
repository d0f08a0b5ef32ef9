namespace RocketAspire.Hosting.Nodes;

/// <param name="Text">One clause for each fault, with the command that ends it; null when there is no fault.</param>
internal sealed record FaultsInForce(string? Text)
{
    public static FaultsInForce None { get; } = new(Text: null);

    /// <summary>Whether a part of its group or the name servers can't reach it, or it can't reach them.</summary>
    public bool IsIsolated { get; init; }

    /// <summary>Whether the isolation keeps it from taking messages.</summary>
    public bool IsCutOff { get; init; }

    public bool HasFullDisk { get; init; }
}
