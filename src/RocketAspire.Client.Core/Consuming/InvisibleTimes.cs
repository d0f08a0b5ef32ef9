namespace RocketAspire.Client.Consuming;

internal static class InvisibleTimes
{
    public static readonly TimeSpan Default = TimeSpan.FromSeconds(60);

    /// <summary>Brokers look for messages whose time is over once a second.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    /// <summary>The limit of Apache's proxy. It lies well within the limit of a broker's timer, which brings messages back.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromHours(12);

    public static TimeSpan Checked(TimeSpan time, string name) =>
        time >= Shortest && time <= Longest ? time : throw new ArgumentOutOfRangeException(name, time, "must be from 1 s to 12 h");
}
