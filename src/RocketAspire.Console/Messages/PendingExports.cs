using System.Security.Cryptography;
using RocketAspire.Client;

namespace RocketAspire.Console.Messages;

public enum ExportFormat
{
    Csv,
    Json,
}

public sealed record PendingExport(
    string FileName,
    ExportFormat Format,
    Func<BackgroundWork, IAsyncEnumerable<MessageRecord>> Messages,
    BackgroundWork Work
);

/// <summary>
/// Holds the exports that pages have prepared until the browser downloads them. Each address is random, works once and expires after
/// two minutes.
/// </summary>
public sealed class PendingExports(TimeProvider time)
{
    private const int MaxExports = 100;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (PendingExport Export, DateTimeOffset Until)> _exports = new(StringComparer.Ordinal);

    public string Add(PendingExport export)
    {
        var id = Convert.ToHexString(RandomNumberGenerator.GetBytes(16));
        lock (_gate)
        {
            var now = time.GetUtcNow();
            foreach (var (old, entry) in _exports.ToList())
                if (entry.Until < now || _exports.Count >= MaxExports) Drop(old, entry.Export);
            _exports[id] = (export, now + Lifetime);
        }

        return "/messages/export/" + id;
    }

    /// <summary>Returns null when the browser has already fetched the export or the address has expired.</summary>
    public PendingExport? Take(string id)
    {
        lock (_gate) return _exports.Remove(id, out var found) && found.Until >= time.GetUtcNow() ? found.Export : null;
    }

    private void Drop(string id, PendingExport export)
    {
        _exports.Remove(id);
        export.Work.Cancel();
    }
}
