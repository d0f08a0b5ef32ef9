using RocketAspire.Protocol.Config;

namespace RocketAspire.Client.Binding;

internal static class KeyNames
{
    // The words of connection strings, the options and other clients, which spelling alone doesn't lead to.
    private static readonly (string Name, string[] Words)[] Synonyms =
    [
        ("Orderly", ["Ordered", "Fifo"]),
        ("UseTls", ["UseSsl", "Ssl", "Tls", "EnableSsl", "EnableTls"]),
        ("ConnectionString", ["NameServers", "NameServer", "NamesrvAddr", "Endpoint", "Endpoints"]),
        ("Broadcasting", ["MessageModel"]),
        ("AccessKey", ["Credentials", "UserName"]),
        ("SecretKey", ["Password", "AccessSecret"]),
        ("Group", ["ConsumerGroup", "ProducerGroup"]),
        ("Subscriptions", ["Topic", "Topics", "Tag", "Tags"]),
        ("Expression", ["Tag", "Tags", "Filter", "Sql"]),
        ("RequestTimeout", ["Timeout"]),
    ];

    public static bool AreSame(string? first, string? second) => string.Equals(first, second, StringComparison.OrdinalIgnoreCase);

    public static string? Synonym(string word, IReadOnlyList<string> names) =>
        Array.Find(Synonyms, one => names.Contains(one.Name) && one.Words.Any(other => AreSame(other, word))).Name;

    public static string Nearest(string word, IReadOnlyList<string> names) =>
        Synonym(word, names) ?? UnknownKeys.Nearest(word, names) ?? names.MaxBy(name => Likeness(word, name))!;

    /// <summary>Measures how many pairs of letters two names share, which also finds a name with a word more or less.</summary>
    private static double Likeness(string word, string name)
    {
        var shared = Enumerable.Range(0, name.Length - 1).Count(i => word.Contains(name[i..(i + 2)], StringComparison.OrdinalIgnoreCase));
        return (double)shared / (word.Length + name.Length);
    }
}
