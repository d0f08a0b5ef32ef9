using System.Text;

namespace RocketAspire.Production.Publishing;

/// <param name="Path">Below the output folder, with forward slashes.</param>
/// <param name="Text">Its content; lines end with LF on every machine.</param>
internal sealed record PublishedFile(string Path, string Text, bool IsExecutable = false)
{
    /// <summary>Whether only its owner may read it.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>What stays of the folder's former file, behind the text. It may be in the user's encoding.</summary>
    public byte[] KeptLines { get; init; } = [];

    public byte[] ToBytes() => [.. Encoding.UTF8.GetBytes(Text), .. KeptLines];
}
