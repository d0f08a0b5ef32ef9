namespace RocketAspire.Client;

/// <summary>The algorithm that compresses large message bodies. Apache's clients before 5.0 can read only <see cref="Zlib"/>.</summary>
public enum CompressionType
{
    /// <summary>The zlib format, which all clients can read. This is the default.</summary>
    Zlib,

    /// <summary>The LZ4 format. Apache's clients need version 5.0 or later.</summary>
    Lz4,

    /// <summary>The Zstandard format. Apache's clients need version 5.0 or later.</summary>
    Zstd,
}
