using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// The states that Hosting publishes for a running resource. Aspire has one field for the control plane's state and for the dashboard's
/// label, so code that asks whether a resource runs must look past these.
/// </summary>
internal static class AddedStates
{
    /// <summary>The control plane's state of a paused container. It has no style, unlike <see cref="Paused"/>.</summary>
    public const string PausedContainer = "Paused";

    public static ResourceStateSnapshot Paused { get; } = new("Paused", KnownResourceStateStyles.Warn);

    public static ResourceStateSnapshot Isolated { get; } = new("Isolated", KnownResourceStateStyles.Warn);

    /// <summary>The state of a moment, which makes Aspire run the resource's health checks at once.</summary>
    public static ResourceStateSnapshot Checking { get; } = new("Checking", Style: null);

    extension(CustomResourceSnapshot snapshot)
    {
        public bool HasAddedState => snapshot.State == Paused || snapshot.State == Isolated || snapshot.State == Checking;

        public bool IsRunning =>
            snapshot.HasAddedState || snapshot.State?.Text == KnownResourceStates.Running || snapshot.State?.Text == PausedContainer;

        public bool HasEnded => KnownResourceStates.TerminalStates.Contains(snapshot.State?.Text);
    }
}
