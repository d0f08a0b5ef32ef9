namespace RocketAspire.Platform;

/// <summary>Reads a file that its user may save at any moment, such as one that a running server reloads.</summary>
/// <remarks>
/// On Windows, <see cref="File.ReadAllBytes"/> makes such a save fail, and fails itself while the editor has the file open. These methods
/// behave as on Linux: they can return a part of the new content, so the caller reads again when the file's time or length changes.
/// </remarks>
internal static class EditedFile
{
    /// <summary>No file of settings, accounts or certificates is larger.</summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    public static FileStream Open(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    /// <exception cref="IOException">The file can't be read, or is larger than the limit.</exception>
    public static byte[] ReadBytes(string path, int maxBytes = MaxBytes)
    {
        using var file = Open(path);
        return ReadBytes(file, maxBytes) ?? throw new IOException($"{path} is larger than {maxBytes} bytes; name the right file");
    }

    /// <summary>Null when the input is larger than the limit. Pipes and devices tell no length.</summary>
    public static byte[]? ReadBytes(Stream input, int maxBytes)
    {
        using var content = new MemoryStream();
        var buffer = new byte[16 * 1024];
        while (content.Length <= maxBytes && input.Read(buffer) is > 0 and var length) content.Write(buffer, 0, length);
        return content.Length <= maxBytes ? content.ToArray() : null;
    }

    /// <inheritdoc cref="ReadBytes(string, int)"/>
    public static string ReadText(string path)
    {
        using var reader = new StreamReader(new MemoryStream(ReadBytes(path)));
        return reader.ReadToEnd();
    }
}
