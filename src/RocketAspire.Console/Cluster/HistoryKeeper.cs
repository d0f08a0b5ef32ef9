using System.IO.Compression;
using RocketAspire.Operations;
using RocketAspire.Platform;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// Stores the history of the charts in one file per cluster, once a minute and at shutdown. It writes a temporary file and renames it, so
/// that a crash leaves the previous file intact.
/// </summary>
public sealed class HistoryKeeper(ConsoleOptions options, RateHistory history, TimeProvider time, ILogger<HistoryKeeper> logger)
    : BackgroundService
{
    /// <summary>The number of files of other clusters that the keeper doesn't delete.</summary>
    public const int MaxFiles = 20;

    private const string Extension = ".history";
    private const string Magic = "RocketAspire history 1";
    private const string End = "end";
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan KeptFiles = TimeSpan.FromDays(30);

    private readonly Lock _lock = new();

    // Guarded by _lock. Null until the first call of Use; _path is also null without a data folder.
    private string? _path;
    private string? _key;

    /// <summary>Saves the history of the previous cluster and loads this one's.</summary>
    /// <param name="cluster">The names and name servers of the cluster, always in the same order.</param>
    public void SwitchTo(string cluster)
    {
        lock (_lock)
        {
            if (_key == cluster) return;
            if (_key is not null)
            {
                Save();
                history.Clear();
            }

            _key = cluster;
            if (options.DataFolder is not { } folder) return;
            _path = Path.Combine(folder, ShortHash.Of(cluster) + Extension);
            Load(_path);
            Prune(folder, _path);
        }
    }

    public void Save()
    {
        lock (_lock)
        {
            if (_path is null) return;
            try
            {
                Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
                var temporary = $"{_path}.{Environment.ProcessId}.tmp";
                using (var file = new FileStream(temporary, FileMode.Create))
                {
                    using (var writer = new BinaryWriter(new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true)))
                    {
                        writer.Write(Magic);
                        history.Write(writer);
                        writer.Write(End);
                    }

                    file.Flush(flushToDisk: true);
                }

                SystemFiles.Current.Replace(temporary, _path);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Log.HistoryNotKept(logger, e.Message.ReplaceLineEndings(" "));
            }
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.DataFolder is null) return;
        using var timer = new PeriodicTimer(Interval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false)) Save();
        }
        catch (OperationCanceledException)
        {
            Save();
        }
    }

    private void Load(string path)
    {
        if (!File.Exists(path)) return;
        try
        {
            using var reader = new BinaryReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
            if (reader.ReadString() != Magic) throw new InvalidDataException("the file holds no history");
            var read = RateHistory.Read(reader);
            // Reading past the end marker makes the gzip stream verify its checksum.
            if (reader.ReadString() != End || reader.BaseStream.ReadByte() >= 0) throw new InvalidDataException("its end is missing");
            // This replaces the few measurements since the console started.
            history.Replace(read);
        }
        catch (Exception e)
            when (e
                    is InvalidDataException
                        or InvalidOperationException
                        or IOException
                        or UnauthorizedAccessException
                        or ArgumentException
                        or FormatException
            )
        {
            Log.HistoryDamaged(logger, path, e.Message.ReplaceLineEndings(" "));
            TryMove(path, path + ".damaged");
        }
    }

    private static void TryMove(string from, string to)
    {
        try
        {
            SystemFiles.Current.Replace(from, to);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next call of Save overwrites the damaged file.
        }
    }

    private void Prune(string folder, string own)
    {
        try
        {
            if (!Directory.Exists(folder)) return;
            var oldest = time.GetUtcNow() - KeptFiles;
            var others = new DirectoryInfo(folder)
                .EnumerateFiles()
                .Where(file => file.Name.Contains(Extension, StringComparison.Ordinal) && file.FullName != own)
                .OrderByDescending(static file => file.LastWriteTimeUtc)
                .ToList();
            foreach (var file in others.Where((file, i) => i >= MaxFiles || file.LastWriteTimeUtc < oldest)) file.Delete();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.HistoryNotKept(logger, e.Message.ReplaceLineEndings(" "));
        }
    }
}
