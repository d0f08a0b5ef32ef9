using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Handlers;

/// <summary>Reports a handler without an inbox that leaves the save of its changes to one.</summary>
internal sealed class ForgottenInbox(ILogger logger)
{
    // Such a handler shows the mistake with its first change, and the search may create a context that the handler doesn't need.
    private const int CheckedCalls = 100;

    private static Func<IServiceProvider, string?>? _findUnsaved;
    private int _calls;
    private int _findings;

    /// <summary>Called by the package for EF Core, which a service without outbox and inbox uses only in its model.</summary>
    /// <param name="findUnsaved">Returns the name of a context of the scope that has unsaved changes; null: none.</param>
    public static void Enable(Func<IServiceProvider, string?> findUnsaved) => Volatile.Write(ref _findUnsaved, findUnsaved);

    public void CheckAfterSuccess(RocketMQHandlerContext call, Type handler)
    {
        if (Volatile.Read(ref _findUnsaved) is not { } findUnsaved || Volatile.Read(ref _calls) >= CheckedCalls) return;
        Interlocked.Increment(ref _calls);
        if (findUnsaved(call.Services) is not { } context) return;
        var isFirst = Interlocked.Increment(ref _findings) == 1;
        if (isFirst) Log.ChangesNotSaved(logger, call.Group, handler.Name, call.Messages[0].MessageId, context);
    }
}
