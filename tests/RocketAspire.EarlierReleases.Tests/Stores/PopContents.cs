namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Names of what the stores hold from commit 98caff37 on, beside <see cref="Contents"/>; README.md lists it.</summary>
internal static class PopContents
{
    public const string Timers = "Timers";
    public const string Retries = "Retries";
    public const string Steps = "Steps";
    public const string Tickets = "Tickets";
    public const string Chats = "Chats";

    /// <summary>The group that reads the lite topics of <see cref="Chats"/>.</summary>
    public const string Chatters = "chatters";

    /// <summary>The name server keeps here, for each broker group, the handle that recalls its waiting message.</summary>
    public const string HandleSpace = "RECALL_HANDLES";

    public const string Recalled = "recalled";

    /// <summary>Invisible for decades.</summary>
    public const string Hidden = "hidden";

    /// <summary>Popped once, and waits in the retry topic.</summary>
    public const string TriedOnce = "tried once";

    /// <summary>Popped again from the retry topic, and not acknowledged.</summary>
    public const string TriedTwice = "tried twice";

    /// <summary>The queue of <see cref="Steps"/> whose first message is invisible for decades.</summary>
    public const int BlockedQueue = 1;
}
