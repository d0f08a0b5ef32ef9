using System.Globalization;
using System.Text.Json;
using RocketAspire.Console.Audit;

namespace RocketAspire.Console.Messages;

/// <summary>
/// The file of a running job, from which the console's next start learns of a kill. Its first line is the audit entry for that case, and
/// each further byte counts a message.
/// </summary>
/// <remarks>Consoles may share the folder, so a job keeps its file locked. Without its file, a job runs all the same.</remarks>
internal sealed class JobMark(FileStream file) : IDisposable
{
    /// <returns>Null when the file can't be written.</returns>
    public static JobMark? TryCreate(string folder, AuditEntry entry, ILogger logger)
    {
        JobMark? mark = null;
        var isWritten = Try(logger, () =>
        {
            Directory.CreateDirectory(folder);
            var created = Open(Path.Combine(folder, $"job-{Guid.NewGuid():N}.txt"), FileMode.CreateNew);
            mark = new(created);
            created.Write([.. JsonSerializer.SerializeToUtf8Bytes(entry, AuditJson.Readable.AuditEntry), (byte)'\n']);
            created.Flush(flushToDisk: true);
        });
        if (isWritten) return mark;
        mark?.Dispose();
        return null;
    }

    /// <summary>Hands the entry of each job that no console runs any longer to <paramref name="record"/>, and deletes its file.</summary>
    public static void TakeAbandoned(string folder, Action<AuditEntry> record)
    {
        string[] paths = [];
        Try(logger: null, () => paths = Directory.GetFiles(folder, "job-*.txt"));
        foreach (var path in paths)
        {
            // The lock of a running job makes this fail.
            Try(logger: null, () =>
            {
                using var mark = new JobMark(Open(path, FileMode.Open));
                if (mark.Read() is { } entry) record(entry);
            });
        }
    }

    public void CountMessage() => Try(logger: null, () => file.WriteByte((byte)'.'));

    public void Dispose()
    {
        // Another console may open the file between its closing and its deletion.
        Try(logger: null, () => file.SetLength(0));
        file.Dispose();
        Try(logger: null, () => File.Delete(file.Name));
    }

    private static FileStream Open(string path, FileMode mode) => new(path, mode, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);

    private static bool Try(ILogger? logger, Action work)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            if (logger is not null) Log.AuditNotKept(logger, e.Message.ReplaceLineEndings(" "));
            return false;
        }
    }

    private AuditEntry? Read()
    {
        using var reader = new StreamReader(file, leaveOpen: true);
        if (reader.ReadLine() is not { } line) return null;
        var entry = JsonSerializer.Deserialize(line, AuditJson.Readable.AuditEntry);
        if (entry is not { Action: not null, Subject: not null, Cluster: not null }) return null;
        // The kill may have come between a send and its count.
        return entry with { After = string.Create(CultureInfo.InvariantCulture, $"≥ {reader.ReadToEnd().Length}") };
    }
}
