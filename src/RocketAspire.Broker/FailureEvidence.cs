using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Platform;

namespace RocketAspire.Broker;

/// <summary>Keeps a temporary store after a failed invariant, because only the store can show what went wrong.</summary>
/// <remarks>
/// It writes the reason to <c>failure.txt</c> in the temporary folder around the store, and logs the folder's path. The AppHost,
/// <c>rocketmq up</c> and the test server then leave that folder. The temporary store of a node in a container is removed as usual.
/// </remarks>
internal static class FailureEvidence
{
    /// <summary>Completes like <paramref name="failed"/>, once the cluster's owner will no longer remove the store.</summary>
    public static async Task<string> KeepAsync(Task<string> failed, BrokerContext context)
    {
        var reason = await failed.ConfigureAwait(false);
        // A disk that fails is no mystery, and tests inject such faults.
        if (!context.Store.Invariants.Broken.IsCompleted) return reason;
        var store = context.LiveOptions.Current.Store.RootDirectory;
        try
        {
            if (ScratchFolder.KeepAfterFailure(store, $"{store}: {reason}") is { } folder) Log.EvidenceKept(context.Logger, folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.BackgroundFailed(context.Logger, "Noting the failure in the temporary folder", e.Message, e);
        }

        return reason;
    }
}
