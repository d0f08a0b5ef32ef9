using System.Text;

namespace RocketAspire.TestSupport;

/// <summary>
/// Reads a file that a running program replaces. On Windows the rename keeps the file open for deletion, and <see cref="File"/>'s methods
/// fail at that moment.
/// </summary>
public static class LiveFile
{
    public static byte[] Bytes(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    public static string Text(string path) => Encoding.UTF8.GetString(Bytes(path));
}
