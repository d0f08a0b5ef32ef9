namespace RocketAspire.Operations;

/// <summary>The notes of the operations that the console offers. A test fails for a text without a Chinese translation.</summary>
internal static class Notes
{
    public const string GroupComesBack = "group {0} has connected clients; brokers that create groups on first use will create it again";
    public const string RouteIsLate = "the name servers don't show the change of topic {0} yet; brokers tell them within 30 seconds";
    public const string SlavesLoseTopics =
        "slaves of RocketMQ 5.3.2 and 5.3.3, as those of {0}, lose topics when one has a kind or attribute";
    public const string StoresNoKind = "{0} is older than RocketMQ 5.0 and stores no kind; its topics take each kind";
    public const string SilentAboutLite = "{0} doesn't answer, so it is unknown whether it has {1} and {2}";
    public const string HiddenAboutLite = "the account may not read the settings of {0}, so it is unknown whether it has {1} and {2}";
    public const string NewOnSomeNodes = "account {0} is new only on {1}; the other nodes keep its secret";
    public const string NotReadBack = "account {0} has changed itself, so it didn't read the result back";
    public const string ResentBefore = "dead letter {0} was resent before";
    public const string StillWaits = "the original of message {0} still waits for its time, so consumers get it twice";
    public const string WasRecalled = "the producer has recalled message {0}, and consumers get the copy anyway";
    public const string NeverCommitted = "the transaction of message {0} was never committed, and consumers get the copy anyway";
    public const string AccountDiffers = "account {0} differs between the nodes, and all of them get these permissions: {1}";
    public const string SkipsByTime =
        "{0} moves connected clients only by time: if a message arrives first, they may get the last old one of each queue. Stop the "
        + "clients of group {1} for an exact skip";
    public const string NotAllSkipped = "group {0} still gets {1} of the old messages; stop its clients, and skip again";
    public const string OffsetsAreLate =
        "the clients of group {0} got the new offsets, but the brokers don't show them yet; Java's clients take 10 seconds";
}
