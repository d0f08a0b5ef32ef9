namespace RocketAspire.Remoting;

/// <summary>
/// What this thread writes to connections within the scope leaves at its end: in one piece for each connection, and without waking another
/// thread. Scopes may be nested; the outermost one sends.
/// </summary>
/// <example><c>using (WriteScope.Begin()) connection.SendOneway(message);</c></example>
internal readonly ref struct WriteScope
{
    [ThreadStatic]
    private static List<OutputQueue>? _held;

    [ThreadStatic]
    private static bool _isOpen;

    private readonly bool _isOutermost;

    private WriteScope(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>The thread must not wait for anything until the scope ends.</summary>
    public static WriteScope Begin()
    {
        var scope = new WriteScope(!_isOpen);
        _isOpen = true;
        return scope;
    }

    public void Dispose()
    {
        if (!_isOutermost) return;
        _isOpen = false;
        while (_held is { Count: > 0 } held)
        {
            var output = held[^1];
            held.RemoveAt(held.Count - 1);
            output.EndBatch();
        }
    }

    /// <summary>True: this thread is in a scope, which will end a batch of the queue.</summary>
    internal static bool TryHold(OutputQueue output)
    {
        if (_isOpen) (_held ??= []).Add(output);
        return _isOpen;
    }
}
