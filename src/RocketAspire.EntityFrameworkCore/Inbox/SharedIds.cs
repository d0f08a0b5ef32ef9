using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Keeps the inbox from skipping a message because its sender has given the same id to another topic or tag.</summary>
/// <remarks>The row's text for operators names the kind of the message. Rows of earlier versions lack it, and match each kind.</remarks>
internal static class SharedIds
{
    private const string Separator = " in ";

    /// <summary>A message that was sent straight to a retry or dead letter topic doesn't tell its own.</summary>
    public static string TextOf(string id, RocketMQReceivedMessage message) =>
        message.Topic.StartsWith('%') ? id : id + Separator + SharedKeyWatch.KindOf(message);

    /// <param name="all">The rows of all messages of the call.</param>
    /// <param name="fresh">Those that the inbox is storing.</param>
    /// <exception cref="InvalidOperationException">A skipped message has another kind than the handled one.</exception>
    public static async Task RefuseAsync(DbContext db, IEnumerable<InboxRow> all, List<InboxRow> fresh, CancellationToken token)
    {
        var skipped = all.Except(fresh).ToList();
        var ids = skipped.ConvertAll(static row => row.Id);
        var handled = await db.Rows<InboxRow>().AsNoTracking().Where(row => ids.Contains(row.Id))
            .Select(static row => new { row.Id, row.MessageKey })
            .ToDictionaryAsync(static row => row.Id, static row => row.MessageKey, token).ConfigureAwait(false);
        foreach (var row in fresh) handled[row.Id] = row.MessageKey;
        foreach (var row in skipped.Where(static row => NamesKind(row.MessageKey)))
        {
            if (handled.GetValueOrDefault(row.Id) is not { } first || !NamesKind(first) || first == row.MessageKey) continue;
            throw new InvalidOperationException(
                $"the inbox of group {row.ConsumerGroup} would skip message {row.MessageKey} as a duplicate of {first}: give different "
                + "events different ids, or pass a key that identifies the event to UseInbox");
        }
    }

    private static bool NamesKind(string text) => text.Contains(Separator, StringComparison.Ordinal);
}
