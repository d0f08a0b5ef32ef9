namespace RocketAspire.Client.Common;

/// <summary>
/// The system's clock for clients, outboxes and test servers. Only this repository's tests replace it: they can't reach each timer through
/// options, because some must run while an application's clock stands still.
/// </summary>
internal static class SystemClock
{
    private static readonly AsyncLocal<TimeProvider?> Ambient = new();

    public static TimeProvider Current
    {
        get => Ambient.Value ?? TimeProvider.System;
        set => Ambient.Value = value;
    }
}
