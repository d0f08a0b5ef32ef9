using RocketAspire.Platform;

namespace RocketAspire.Console.Settings;

/// <summary>Writes files that only the console's user may read.</summary>
public static class PrivateFile
{
    /// <summary>Writes a temporary file and renames it, so that a crash leaves the previous content.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var temporary = $"{path}.{Environment.ProcessId}.tmp";
        using (var file = SystemFiles.Current.CreatePrivateFile(temporary, modeOf: path))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        SystemFiles.Current.Replace(temporary, path);
    }
}
