using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// Corrects the state of a node that has ended. Aspire's control plane reports each ended process as finished, and gives a killed one
/// the exit code −1 for any signal.
/// </summary>
internal static class NodeEnd
{
    private const int UnknownCode = -1;

    /// <summary>Returns the same snapshot when that is right.</summary>
    public static CustomResourceSnapshot Correct(CustomResourceSnapshot snapshot)
    {
        if (snapshot.State?.Text != KnownResourceStates.Finished) return snapshot;
        if (snapshot.ExitCode is null or 0) return snapshot;
        return snapshot with
        {
            State = new(KnownResourceStates.Exited, KnownResourceStateStyles.Error),
            ExitCode = snapshot.ExitCode == UnknownCode ? SignalCodes.Killed : snapshot.ExitCode,
        };
    }
}
