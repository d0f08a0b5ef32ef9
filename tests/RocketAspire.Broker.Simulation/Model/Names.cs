namespace RocketAspire.Broker.Simulation.Model;

internal static class Names
{
    public const int Queues = 2;
    public const string LiteParent = "chats";
    public const string LiteGroup = "readers";
    public const string Producers = "producers";

    /// <summary>Two of them differ only in case, and one has every character beside letters that a name may have.</summary>
    public static readonly string[] PlainTopics = ["eu_Invoices", "Invoices", "invoices", "%a|b-_9"];

    public static readonly string[] Topics = [.. PlainTopics, LiteParent];

    /// <summary>One more than the broker allows.</summary>
    public static readonly string[] LiteTopics = ["anna", "Anna", "ben-2", "c_3", "d"];

    /// <summary>The first two groups that pop have the same retry topic in its first form, which joins group and topic with _.</summary>
    public static Subscription[] Subscriptions() =>
    [
        new("billing", PlainTopics[0], Reading.Pop),
        new("billing_eu", PlainTopics[1], Reading.Pop),
        new("billing", PlainTopics[3], Reading.Pop),
        // Group and topic together exceed the longest name of a retry topic.
        new("long".PadRight(245, 'g'), PlainTopics[2], Reading.Pop),
        new("fifo", PlainTopics[0], Reading.OrderedPop),
        new("pull|%-", PlainTopics[0], Reading.Pull),
        new("pull|%-", PlainTopics[2], Reading.Pull),
        new(LiteGroup, LiteParent, Reading.Lite),
    ];
}
