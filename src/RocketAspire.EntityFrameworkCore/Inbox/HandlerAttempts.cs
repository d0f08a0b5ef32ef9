using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>The calls of a handler inside one transaction of the inbox. A call counts as failed until it has succeeded.</summary>
internal sealed class HandlerAttempts
{
    private readonly HashSet<string> _succeeded = new(StringComparer.Ordinal);
    private readonly HashSet<string> _failed = new(StringComparer.Ordinal);
    private List<string> _last = [];
    private bool _hasSavedSinceLast;

    public void OnSaved(object? sender, SavedChangesEventArgs saved) => _hasSavedSinceLast |= saved.EntitiesSavedCount > 0;

    public bool HasSucceededWithAny(IEnumerable<RocketMQReceivedMessage> messages) => _succeeded.Overlaps(messages.Select(IdentityOf));

    public bool HasFailedWithAny(IEnumerable<RocketMQReceivedMessage> messages) => _failed.Overlaps(messages.Select(IdentityOf));

    /// <summary>Only the last call can be undone, and only while the context takes none of its entities for stored.</summary>
    public bool CanUndoFor(IEnumerable<RocketMQReceivedMessage> messages) =>
        !_hasSavedSinceLast && messages.Select(IdentityOf).Where(_failed.Contains).All(_last.Contains);

    public void Begin(IEnumerable<RocketMQReceivedMessage> messages)
    {
        _last = [.. messages.Select(IdentityOf)];
        _failed.UnionWith(_last);
        _hasSavedSinceLast = false;
    }

    public void LastHasSucceeded()
    {
        _failed.ExceptWith(_last);
        _succeeded.UnionWith(_last);
    }

    public void LastIsUndone() => _failed.ExceptWith(_last);

    /// <summary>A middleware may pass a copy of a message, and two messages of a batch may share an id.</summary>
    private static string IdentityOf(RocketMQReceivedMessage message) => $"{message.MessageId} {message.Queue} {message.QueueOffset}";
}
