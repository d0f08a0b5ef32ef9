using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.Client.Admin;

namespace RocketAspire.Console.Audit;

/// <summary>
/// Stores who changed what. Each month has a file with one JSON object per line, which the console never deletes. Thread-safe.
/// </summary>
public sealed class AuditLog(ConsoleOptions options, TimeProvider time, ILogger<AuditLog> logger) : IDisposable
{
    /// <summary>The number of changes that the page shows. The files contain all.</summary>
    public const int MaxShown = 2000;

    private const string Pattern = "audit-*.jsonl";

    /// <summary>The end of a file that the console reads at its start: more than <see cref="MaxShown"/> usual entries.</summary>
    private const int MaxRead = 2 * 1024 * 1024;

    private const int Attempts = 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Queue<AuditEntry> _unwritten = [];
    private ITimer? _retry;
    private List<AuditEntry>? _entries;
    private bool _isCut;

    public event Action? Changed;

    /// <summary>The folder of the files; null: the console remembers the changes until it stops.</summary>
    public string? Folder => options.DataFolder;

    /// <summary>Why the last changes are not in a file yet; else null. The log keeps them and tries again.</summary>
    public string? Problem { get; private set; }

    /// <summary>The last changes, the newest first.</summary>
    public IReadOnlyList<AuditEntry> Entries
    {
        get
        {
            lock (_gate) return [.. Loaded().AsEnumerable().Reverse()];
        }
    }

    /// <summary>Returns the last changes that a condition selects, and whether older ones weren't searched.</summary>
    internal Limited<AuditEntry> Find(Func<AuditEntry, bool> selects)
    {
        lock (_gate) return new([.. Entries.Where(selects)], _isCut);
    }

    public void Add(string? user, string cluster, Change change, string? problem = null, IReadOnlyList<string>? nameServers = null)
    {
        var entry = new AuditEntry(
            time.GetUtcNow(), user, cluster, change.Action, change.Subject, change.Before, change.After, problem, nameServers);
        lock (_gate)
        {
            var entries = Loaded();
            entries.Add(entry);
            Trim(entries);
            if (Folder is not null) _unwritten.Enqueue(entry);
            WriteAll();
        }

        Changed?.Invoke();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            WriteAll();
            _retry?.Dispose();
        }
    }

    /// <summary>The files, the oldest first.</summary>
    public IReadOnlyList<string> Files() =>
        Directory.Exists(Folder) ? [.. Directory.EnumerateFiles(Folder, Pattern).Order(StringComparer.Ordinal)] : [];

    private static string FileOf(DateTimeOffset at) => $"audit-{at.UtcDateTime.ToString("yyyy-MM", CultureInfo.InvariantCulture)}.jsonl";

    private List<AuditEntry> Loaded()
    {
        if (_entries is not null) return _entries;
        _entries = [];
        try
        {
            foreach (var file in Files().Reverse())
            {
                _entries.InsertRange(0, Read(file));
                if (_entries.Count > MaxShown) break;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.AuditNotKept(logger, e.Message.ReplaceLineEndings(" "));
        }

        Trim(_entries);
        return _entries;
    }

    private void Trim(List<AuditEntry> entries)
    {
        if (entries.Count <= MaxShown) return;
        entries.RemoveRange(0, entries.Count - MaxShown);
        _isCut = true;
    }

    private List<AuditEntry> Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        file.Seek(-Math.Min(file.Length, MaxRead), SeekOrigin.End);
        _isCut |= file.Position > 0;
        using var reader = new StreamReader(file);
        var entries = new List<AuditEntry>();
        while (reader.ReadLine() is { } line)
        {
            try
            {
                var entry = JsonSerializer.Deserialize(line, AuditJson.Readable.AuditEntry);
                if (entry is { Action: not null, Subject: not null, Cluster: not null }) entries.Add(entry);
            }
            catch (JsonException)
            {
                // The first line may begin in the middle, and a full disk may have cut the last one.
            }
        }

        return entries;
    }

    private void WriteAll()
    {
        lock (_gate)
        {
            _retry?.Dispose();
            try
            {
                for (; _unwritten.TryPeek(out var entry); _unwritten.Dequeue()) Write(Folder!, entry);
                Problem = null;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                if (Problem is null) Log.AuditNotKept(logger, e.Message.ReplaceLineEndings(" "));
                Problem = e.Message;
                _retry = time.CreateTimer(_ => WriteAll(), null, RetryAfter, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private static void Write(string folder, AuditEntry entry)
    {
        var line = Encoding.UTF8.GetBytes(JsonSerializer.Serialize(entry, AuditJson.Readable.AuditEntry) + "\n");
        Directory.CreateDirectory(folder);
        using var turn = WaitForTurn(folder);
        var path = Path.Combine(folder, FileOf(entry.At));
        using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        file.Seek(-Math.Min(file.Length, 1), SeekOrigin.End);
        // A line that a full disk has cut must not take the new one with it.
        if (file.ReadByte() is >= 0 and not '\n') file.WriteByte((byte)'\n');
        file.Write(line);
    }

    /// <summary>Consoles may share the folder. They lock a file of its own, because a reader of the log would block its lock.</summary>
    private static FileStream WaitForTurn(string folder)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return new(Path.Combine(folder, "audit.lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (attempt < Attempts)
            {
                Thread.Sleep(Pause);
            }
        }
    }
}

[JsonSerializable(typeof(AuditEntry))]
internal sealed partial class AuditJson : JsonSerializerContext
{
    public static AuditJson Readable { get; } =
        new(
            new JsonSerializerOptions
            {
                PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
                DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
                // Writes all letters as they are, so that people can read the file.
                Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            }
        );
}
