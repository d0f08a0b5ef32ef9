namespace RocketAspire.Platform;

/// <summary>Reads a file that its user may save at any moment, such as one that a running server reloads.</summary>
/// <remarks>
/// On Windows, <see cref="File.ReadAllBytes"/> makes such a save fail, and fails itself while the editor has the file open. These methods
/// behave as on Linux: they can return a part of the new content, so the caller reads again when the file's time or length changes.
/// </remarks>
internal static class EditedFile
{
    public static FileStream Open(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    public static byte[] ReadBytes(string path)
    {
        using var file = Open(path);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }

    public static string ReadText(string path)
    {
        using var reader = new StreamReader(Open(path));
        return reader.ReadToEnd();
    }
}
