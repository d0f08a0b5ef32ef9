namespace RocketAspire.Client.Consuming;

/// <summary>The pause before a member retries a message itself. It doubles from one second on.</summary>
internal static class GrowingPause
{
    private const int LongestSeconds = 30;

    /// <param name="retries">How often the message had come again before this failure.</param>
    public static TimeSpan After(int retries) => TimeSpan.FromSeconds(Math.Min(Math.Pow(2, retries), LongestSeconds));
}
