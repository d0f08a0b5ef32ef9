using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>
/// Warns when the application's function gives two kinds of messages the same key, which can be on purpose. It remembers only this
/// process's latest keys, which is enough to show the mistake in a test.
/// </summary>
internal sealed class SharedKeyWatch(ILogger logger)
{
    private const int MostKeys = 1000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _kinds = new(StringComparer.Ordinal);
    private readonly HashSet<(string Group, string First, string Second)> _warned = [];

    public static string KindOf(RocketMQReceivedMessage message) => message.Tag is { } tag ? $"{message.Topic} ({tag})" : message.Topic;

    public void Check(RocketMQReceivedMessage message, InboxRow row)
    {
        var kind = KindOf(message);
        lock (_gate)
        {
            if (_kinds.Count == MostKeys) _kinds.Clear();
            if (_kinds.TryAdd(row.Id, kind) || _kinds[row.Id] == kind) return;
            if (_warned.Count < MostKeys && _warned.Add((row.ConsumerGroup, _kinds[row.Id], kind)))
                Log.KeyShared(logger, row.ConsumerGroup, _kinds[row.Id], kind, row.MessageKey);
        }
    }
}
