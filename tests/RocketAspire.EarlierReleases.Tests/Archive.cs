using System.Formats.Tar;
using System.IO.Compression;

namespace RocketAspire.EarlierReleases.Tests;

/// <summary>A folder as a <c>.tar.gz</c> file, with the modes of its files and without their owner.</summary>
internal static class Archive
{
    public static async Task ExtractAsync(string archive, string folder)
    {
        Directory.CreateDirectory(folder);
        await using var file = File.OpenRead(archive);
        await using var unpacked = new GZipStream(file, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(unpacked, folder, overwriteFiles: false);
    }

    public static async Task PackAsync(string folder, string archive, params string[] skippedExtensions)
    {
        await using var file = File.Create(archive);
        await using var packed = new GZipStream(file, CompressionLevel.SmallestSize);
        await using var writer = new TarWriter(packed, TarEntryFormat.Ustar);
        foreach (var path in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            if (skippedExtensions.Contains(Path.GetExtension(path))) continue;
            await using var content = File.OpenRead(path);
            var entry = new UstarTarEntry(TarEntryType.RegularFile, Path.GetRelativePath(folder, path)) { DataStream = content };
            if (!OperatingSystem.IsWindows()) entry.Mode = File.GetUnixFileMode(path);
            await writer.WriteEntryAsync(entry);
        }
    }
}
