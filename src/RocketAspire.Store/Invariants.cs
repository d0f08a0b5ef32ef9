using Microsoft.Extensions.Logging;

namespace RocketAspire.Store;

/// <summary>
/// Where a node's parts report that their state contradicts itself. The log then takes no more records, so that the node acknowledges
/// nothing that it may not deliver.
/// </summary>
internal sealed class Invariants(ILogger logger)
{
    private readonly TaskCompletionSource<string> _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the first reason. The process should end then: its next start reads its state from the disk.</summary>
    public Task<string> Broken => _broken.Task;

    /// <summary>Takes no lock, so any part may call it.</summary>
    public void Break(string reason, Exception? cause = null)
    {
        if (_broken.TrySetResult(reason)) StoreLog.InvariantBroken(logger, reason, cause);
    }
}
