using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Common;

/// <summary>Logs what the result of an admin call can't say. A program that polls gets each warning once a minute.</summary>
internal sealed partial class AdminWarnings(TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _logged = new(StringComparer.Ordinal);

    public void Add(string reason)
    {
        foreach (var old in _logged.Where(one => time.GetElapsedTime(one.Value) > Pause)) _logged.TryRemove(old);
        if (_logged.TryAdd(reason, time.GetTimestamp())) MayBeIncomplete(logger, reason);
    }

    [LoggerMessage(330, LogLevel.Warning, "The result of an admin call may be incomplete: {Reason}")]
    private static partial void MayBeIncomplete(ILogger logger, string reason);
}
