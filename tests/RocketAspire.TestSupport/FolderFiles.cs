namespace RocketAspire.TestSupport;

public static class FolderFiles
{
    /// <summary>Also creates the folders above the file.</summary>
    /// <returns>The file's path.</returns>
    public static string Write(this TemporaryFolder folder, string name, string text = "")
    {
        var path = folder[name];
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Writes a file that each user may run.</summary>
    /// <returns>The file's path.</returns>
    public static string WriteProgram(this TemporaryFolder folder, string name, string text)
    {
        var path = folder.Write(name, text);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, (UnixFileMode)0b111_101_101);
        return path;
    }
}
