using RocketAspire.Platform;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Broker.AclV1;

/// <summary>The copy that a broker keeps of a file of rules that it wrote: <c>plain_acl.yml.bak</c>.</summary>
/// <remarks>
/// It replaces only a file that is empty or holds zero bytes, as a power failure or a bad disk leaves it. Any other content may be an
/// administrator's, and an older copy could let a removed account in again.
/// </remarks>
internal static class AclV1Copy
{
    public static string PathFor(string path) => path + ".bak";

    /// <summary>Puts the copy in the place of a damaged file, which stays as <c>name.damaged</c>.</summary>
    /// <returns>Whether the file was restored.</returns>
    /// <exception cref="IOException">The disk can't be read or written.</exception>
    public static bool Restore(string path)
    {
        var copy = PathFor(path);
        if (!File.Exists(copy) || !IsDamaged(path) || IsDamaged(copy)) return false;
        Replace(path, path + ".damaged");
        Replace(copy, path);
        return true;
    }

    /// <summary>Why the file may lack accounts that its copy has; null when it is complete, or was never copied.</summary>
    public static string? WhyIncomplete(string path)
    {
        var copy = PathFor(path);
        if (!File.Exists(copy)) return null;
        if (!File.Exists(path))
        {
            return $"the file is missing, and its copy {copy} is there: rename the copy, or delete it to start "
                + $"without accounts";
        }
        var (content, copied) = (EditedFile.ReadBytes(path), EditedFile.ReadBytes(copy));
        // A file that was truncated at a line's end looks like an administrator's change.
        return content.Length < copied.Length && content is [.., not (byte)'\n'] && copied.AsSpan().StartsWith(content)
            ? $"the file ends in the middle of its copy {copy}: put the copy in its place, or delete the copy if the file is complete"
            : null;
    }

    /// <summary>Follows an administrator's change. A file that this broker never wrote gets no copy.</summary>
    public static void Follow(string path)
    {
        var copy = PathFor(path);
        try
        {
            if (File.Exists(copy) && !EditedFile.ReadBytes(path).AsSpan().SequenceEqual(EditedFile.ReadBytes(copy))) Replace(path, copy);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The rules were read and apply, even without a copy.
        }
    }

    /// <summary>A crash leaves the old content or the new one. It holds secrets, so the target gets the mode of another file.</summary>
    public static void Write(string target, ReadOnlySpan<byte> content, string modeOf)
    {
        using (var file = SystemFiles.Current.CreatePrivateFile(target + ".tmp", modeOf))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }
        SystemFiles.Current.Replace(target + ".tmp", target);
    }

    private static void Replace(string source, string target) => Write(target, EditedFile.ReadBytes(source), modeOf: source);

    private static bool IsDamaged(string path)
    {
        if (new FileInfo(path).Length > AclV1File.MaxBytes) return false;
        // On Windows, this read fails while an editor writes the file, which would look damaged.
        var content = File.ReadAllBytes(path);
        return content.Length == 0 || WrittenText.Decode(content).Text.Contains('\0', StringComparison.Ordinal);
    }
}
