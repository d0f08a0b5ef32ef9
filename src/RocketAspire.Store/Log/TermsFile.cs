using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Store.Devices;

namespace RocketAspire.Store.Log;

/// <summary>
/// Keeps the terms beside the log: their marker records go with old log files, and may be damaged as any record may.
/// Lines of "term startOffset", then the CRC-32 of all before it in hexadecimal.
/// </summary>
/// <remarks>
/// <para>
/// Written before each mark that has new terms, so it is complete up to the restart point. Its entries after that point are not reliable.
/// </para>
/// <para>
/// Two nodes compare their histories by this list, so a wrong term would make a node contradict the others. The backup may be older than a
/// cut of the log. When only the backup can be read, the store therefore takes the terms from the markers, and from the backup where the
/// log is damaged. Without both files it rebuilds the list from the log, and doesn't open if the log has lost its oldest term.
/// </para>
/// </remarks>
internal sealed class TermsFile(IStorageDevice device, string path, TermTable terms, ILogger logger)
{
    private readonly StateFile _file = new(path, device) { IsMirrored = true };
    private IReadOnlyList<TermEntry>? _written;

    public TermTable Terms => terms;

    /// <summary>Why no copy could be read although there are some; null when one could, or there is none.</summary>
    public string? Damage { get; private set; }

    /// <param name="isWhole">False when the file is missing or damaged; the result then comes from an older copy.</param>
    public IReadOnlyList<TermEntry> Read(out bool isWhole)
    {
        // An earlier version's copy lacks the newest terms, and must not be taken for complete at the next start.
        var read = _file.Read(static content => Parse(content) ?? throw new FormatException("its checksum doesn't match"), restore: false);
        isWhole = read.Value is not null && read.Damaged.Count == 0 && read.Source == path;
        if (isWhole) _written = read.Value;
        if (read.IsLost) Damage = read.Damage;
        else if (read.Damaged.Count > 0) StoreLog.CopyUsed(logger, read.Source!, read.Damage);
        return read.Value ?? [];
    }

    /// <summary>Durable when it returns. Does nothing when the file is up to date.</summary>
    public void Write()
    {
        var entries = terms.Entries;
        // Retention calls this too, and must not need space on a full disk when nothing has changed.
        if (_written?.SequenceEqual(entries) ?? entries.Count == 0) return;
        var text = new StringBuilder();
        foreach (var (term, start) in entries) text.Append(CultureInfo.InvariantCulture, $"{term} {start}\n");
        var crc = Crc32.HashToUInt32(Encoding.ASCII.GetBytes(text.ToString()));
        var content = Encoding.ASCII.GetBytes(text.Append(CultureInfo.InvariantCulture, $"{crc:x8}\n").ToString());
        _file.Write(content);
        _written = entries;
    }

    private static List<TermEntry>? Parse(byte[] content)
    {
        const int CrcLine = 9;
        if (content.Length < CrcLine || content[^1] != '\n') return null;
        var lines = content.AsSpan(0, content.Length - CrcLine);
        var digits = content.AsSpan(lines.Length, CrcLine - 1);
        if (!uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var crc)) return null;
        if (crc != Crc32.HashToUInt32(lines)) return null;
        var entries = new List<TermEntry>();
        foreach (var line in Encoding.ASCII.GetString(lines).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var space = line.IndexOf(' ', StringComparison.Ordinal);
            if (space <= 0 || !int.TryParse(line.AsSpan(0, space), CultureInfo.InvariantCulture, out var term)) return null;
            if (!long.TryParse(line.AsSpan(space + 1), CultureInfo.InvariantCulture, out var start)) return null;
            entries.Add(new TermEntry(term, start));
        }

        return entries;
    }
}
